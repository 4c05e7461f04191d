"""Tells a mean over no labels, which is NaN, from a computation with NaN."""

from typing import Any

from torch import Tensor
from torch.overrides import TorchFunctionMode


class EmptyMeans(TorchFunctionMode):
    """Inside this block, a mean over no values is 0, and so is a loss whose targets are all ignored."""

    has_met_one = False

    def __torch_function__(self, func: Any, types: Any, args: Any = (), kwargs: Any = None) -> Any:
        result = func(*args, **(kwargs or {}))
        if isinstance(result, Tensor) and result.ndim == 0 and result.is_floating_point() and args:
            ignored = (kwargs or {}).get("ignore_index")
            empty = isinstance(args[0], Tensor) and args[0].numel() == 0
            if empty or (ignored is not None and len(args) > 1 and bool((args[1] == ignored).all())):
                self.has_met_one = True
                return result.nan_to_num()
        return result
