"""The settings with which a model generates."""

from itertools import takewhile
from typing import Any

from quorumsgd.torch.adapters.huggingface import experts

# As in a pipeline.
_NEW_TOKENS = 256
# transformers refuses to save those that have no effect.
_OF_SAMPLING = ("temperature", "top_k", "top_p", "top_h", "min_p", "typical_p", "epsilon_cutoff", "eta_cutoff")
_OF_BEAMS = ("early_stopping", "length_penalty")


def configure(model: Any, stated: dict[str, Any], positions: int | None) -> None:
    """States what `generate` and a pipeline would each decide otherwise, so that both agree with `transform`."""
    config = model.generation_config
    for name, value in stated.items():
        setattr(config, name, value)
    config.do_sample = bool(config.do_sample)
    unused = type(config)()
    for name in (*(() if config.do_sample else _OF_SAMPLING), *(() if (config.num_beams or 1) > 1 else _OF_BEAMS)):
        setattr(config, name, getattr(unused, name, None))
    (getattr(model.config, "task_specific_params", None) or {}).pop("text-generation", None)  # GPT-2's would sample.
    if "max_length" in stated:
        config.max_new_tokens = stated.get("max_new_tokens")
    elif not config.max_new_tokens and not (model.config.is_encoder_decoder and (config.max_length or 0) > 20):
        config.max_new_tokens = min(_NEW_TOKENS, (positions or 2 * _NEW_TOKENS) // 2)


def end_tokens(model: Any) -> list[int]:
    known = model.generation_config.eos_token_id
    return list(known) if isinstance(known, list | tuple) else [] if known is None else [known]


def stop_at(model: Any, token: int | None) -> None:
    if token is not None and token not in end_tokens(model):
        model.generation_config.eos_token_id = [*end_tokens(model), token]


def generate(model: Any, **inputs: Any) -> Any:
    """Returns one sequence for each row."""
    balancing = {"output_router_logits": False} if experts.has_router_logits(model) else {}
    return model.generate(**inputs, **balancing, num_return_sequences=1)


def before_end(model: Any, tokens: list[int]) -> list[int]:
    ends = end_tokens(model)
    return list(takewhile(lambda each: each not in ends, tokens))
