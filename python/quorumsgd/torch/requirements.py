"""Names the packages that a saved model needs."""

import sys
from importlib import metadata

from quorumsgd.torch.definition import Definition

# ServedModule.java names these.
_ALWAYS = {"torch", "numpy", "pandas", "pyarrow", "pyspark", "quorumsgd", "__main__", "quorum_model"}


def of(definition: Definition) -> list[str]:
    """Returns the installed versions of the packages that define the model's layers, and of the adapter's."""
    kinds = {kind for part in definition.module.modules() for kind in type(part).__mro__}
    names = {kind.__module__.partition(".")[0] for kind in kinds} - _ALWAYS - sys.stdlib_module_names
    versions = {name: _version(name) for name in sorted(names.union(definition.adapter.packages()))}
    return [f"{name}=={version.partition('+')[0]}" for name, version in versions.items() if version]


def _version(name: str) -> str | None:
    try:
        return metadata.version(name)
    except metadata.PackageNotFoundError:
        return None
