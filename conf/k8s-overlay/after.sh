# The CronJob's shell reads this file after a night that has succeeded. There, quorum runs bin/quorum with the night's Spark settings.
run=model # With several *.conf, a run's name begins with that of its file.
if [ ! -d "/data/quorum/runs/nightly-$NIGHT/$run" ]; then echo "Invalid run in after.sh: $run (expected a folder of nightly-$NIGHT)" >&2; exit 2; fi
quorum score "/data/quorum/runs/nightly-last-good/$run" --data /data/quorum/runs/penguins.csv --to "/data/quorum/runs/scores-$NIGHT" --to-format csv --overwrite
