"""Protects the user's own classes when their pickles are loaded in the process that defined them.

cloudpickle then does not create a class anew. It gives the existing one the pickled methods, which see the global
variables as they were at the time of pickling, so later changes to those variables would be ignored.
"""

from collections.abc import Iterator
from contextlib import contextmanager
from weakref import WeakSet

# The classes that this process has pickled by value.
pickled: WeakSet[type] = WeakSet()


@contextmanager
def restored() -> Iterator[None]:
    """Gives these classes their own attributes back at the end."""
    before = [(each, dict(vars(each))) for each in pickled]
    try:
        yield
    finally:
        for each, attributes in before:
            for name, value in attributes.items():
                if vars(each).get(name) is not value:
                    setattr(each, name, value)
