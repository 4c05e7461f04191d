# The CronJob's shell reads this file after a night that has succeeded. There, quorum runs bin/quorum with the night's Spark settings.
quorum score /data/quorum/runs/nightly-last-good/model --data /data/quorum/runs/penguins.csv --to "/data/quorum/runs/scores-$NIGHT" --to-format csv
