"""Quorum's estimators and models under their Java names, by which pyspark finds the stages of a saved pipeline."""

from quorumsgd.estimators import QuorumClassifier, QuorumRegressor
from quorumsgd.models import QuorumClassificationModel, QuorumRegressionModel

__all__ = ["QuorumClassificationModel", "QuorumClassifier", "QuorumRegressionModel", "QuorumRegressor"]
