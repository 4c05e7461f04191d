"""Quorum trains neural networks on Spark DataFrames.

Importing this package adds Quorum's jar to the running Spark session and to every session that starts later.
"""

from quorumsgd import jars

__all__ = ["jars"]

jars.install()
