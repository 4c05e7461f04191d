"""PyTorch's deterministic algorithms, which a GPU uses only if it is asked to."""

import torch


def require(*, warn_only: bool) -> None:
    torch.use_deterministic_algorithms(True, warn_only=warn_only)


def give_up() -> None:
    """One operator without a deterministic form makes the slower algorithms of all others useless."""
    torch.use_deterministic_algorithms(False)


def refused_operator(error: BaseException) -> str | None:
    return str(error).split()[0] if "does not have a deterministic implementation" in str(error) else None
