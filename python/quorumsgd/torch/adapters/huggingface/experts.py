"""The loss that balances a mixture of experts."""

from itertools import accumulate
from typing import Any

import torch

from quorumsgd.torch.adapters.huggingface.arguments import OF_MODEL
from quorumsgd.torch.rejection import RejectedError


def has_router_logits(model: Any) -> bool:
    """Returns whether the model computes that loss by itself, with which it cannot generate."""
    return bool(getattr(model.config.get_text_config(), "output_router_logits", False))


def balance(model: Any, weight: float | str | None) -> dict[str, bool]:
    """Gives that loss the weight router_aux_loss_coef, and returns the arguments of forward that turn it on or off."""
    config = model.config.get_text_config()
    if weight is None or not hasattr(config, "output_router_logits"):
        if weight and weight != OF_MODEL:
            raise RejectedError("training argument router_aux_loss_coef", weight, "none for a model without experts")
        return {}
    for owner in () if weight == OF_MODEL else (config, *model.modules()):
        if "router_aux_loss_coef" in vars(owner):
            owner.router_aux_loss_coef = float(weight)
    return {"output_router_logits": bool(getattr(config, "router_aux_loss_coef", 0))}


def allow_any_alignment(module: Any) -> None:
    """A GPU's grouped product needs weights at a multiple of 16 bytes, but trained parameters lie end to end."""
    if getattr(getattr(module, "config", None), "_experts_implementation", None) != "grouped_mm":
        return
    if torch.cuda.get_device_capability() < (8, 0):  # Transformers does without that product there.
        return
    trained = [each for each in module.parameters() if each.requires_grad]
    begins = accumulate((each.numel() for each in trained), initial=0)
    if any(each.ndim == 3 and begin % 4 for each, begin in zip(trained, begins, strict=False)):
        module.set_experts_implementation("eager")
