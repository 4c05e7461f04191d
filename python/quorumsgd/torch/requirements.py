"""Names the packages that a saved model needs."""

import ast
import pickletools
import sys
from collections.abc import Iterator
from functools import cache
from importlib import metadata

from quorumsgd.torch.definition import Definition

# ServedModule.java names or carries these.
_ALWAYS = {"torch", "numpy", "pandas", "pyarrow", "quorumsgd", "__main__", "quorum_model"}


def of(definition: Definition, reference: str, content: bytes) -> list[str]:
    """Returns the installed versions of the packages of a model's code, layers and adapter, after its trial."""
    layers = {kind.__module__ for part in definition.module.modules() for kind in type(part).__mro__}
    named = {name.partition(".")[0] for name in (*layers, *_modules(reference, content))}
    used = (named & sys.modules.keys()) - _ALWAYS - sys.stdlib_module_names
    names = {each for module in used for each in _distributions(module)}.union(definition.adapter.packages())
    versions = {name: _version(name) for name in sorted(names)}
    return [f"{name}=={version.partition('+')[0]}" for name, version in versions.items() if version]


def _modules(reference: str, content: bytes) -> Iterator[str]:
    """Gives what the code may import. In a pickle that is any text, since its functions import by name too."""
    if reference.endswith(".pkl"):
        texts = (value for _, value, _ in pickletools.genops(content) if isinstance(value, str))
        yield from (text for text in texts if not text.startswith("pyspark"))  # ServedModule.java names its version.
    elif ".py:" in reference:
        for node in ast.walk(ast.parse(content)):
            if isinstance(node, ast.Import):
                yield from (each.name for each in node.names)
            elif isinstance(node, ast.ImportFrom) and node.module:
                yield node.module
    else:
        yield reference.partition(":")[0]


def _distributions(module: str) -> list[str]:
    """Most have their module's name. Finding the others, such as scikit-learn, reads every package's metadata."""
    return [module] if _version(module) else _all_distributions().get(module, [])


@cache
def _all_distributions() -> dict[str, list[str]]:
    return dict(metadata.packages_distributions())


def _version(name: str) -> str | None:
    try:
        return metadata.version(name)
    except metadata.PackageNotFoundError:
        return None
