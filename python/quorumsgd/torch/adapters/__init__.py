"""Turns models of Hugging Face and Lightning into the functions of QuorumTorch. Each library is imported on use."""

from quorumsgd.torch.adapters.huggingface.adapter import from_transformers
from quorumsgd.torch.adapters.lightning.adapter import from_lightning

__all__ = ["from_lightning", "from_transformers"]
