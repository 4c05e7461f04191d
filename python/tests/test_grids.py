"""Label statistics of fine grids through a fit, a warm start, contributions and the served model."""

import json

import numpy as np

from quorumsgd import QuorumRegressor

SMALL = {"features_col": ["*"], "agents": 2, "model_preset": "table", "model_hidden": [16], "output_mlflow": False}


def places(spark, seed, count):
    inputs = spark.range(0, count, 1, 1).selectExpr(
        f"array(0, 40 + rand({seed})) north", f"rand({seed + 9}) - 120 east"
    )
    return inputs.selectExpr("*", "2 * sin(60 * north[1]) * sin(60 * east) label")


def cells(model):
    return [each for each in json.loads(model.run_file("preparation.json"))["derived"] if each["as"] == "cell"]


def test_a_fine_pattern_is_learnt_served_explained_and_kept(spark):
    model = QuorumRegressor(epochs=10, pred_contrib_col="why", **SMALL).fit(places(spark, 1, 40_000))
    odd = spark.sql("VALUES (null, 0d, 0d), (array(0d, 1e30), -119.5, 0), (array(0d, 40.5), double('nan'), 0)")
    scored = model.transform(places(spark, 2, 200).union(odd)).toPandas()
    assert (scored.prediction - scored.label)[:200].std() < 0.5 * scored.label.std()
    np.testing.assert_allclose(model.predict(scored).prediction, scored.prediction, atol=1e-4)
    east, constant, north, _ = np.abs([each.toArray() for each in scored.why]).mean(0)
    assert constant < 0.01 < 0.2 < min(east, north)

    warm = QuorumRegressor(epochs=2, initial_model=model, **SMALL).fit(places(spark, 3, 100_000))
    assert cells(warm) == cells(model) != []
    assert (warm.predict(scored).prediction - scored.label)[:200].std() < 0.5 * scored.label.std()
