#!/bin/sh
# What the preStop hook of Spark's image does. The pod has no process namespace here, so its kubelet names the executor.
kill -s PWR "$POD_PID"
timeout 60 tail --pid="$POD_PID" -f /dev/null
