# The manual as a site; bin/manual builds it.
site_name: Quorum
site_description: Neural networks on Apache Spark, trained by coupled replicas
docs_dir: target/manual-pages
site_dir: target/manual
theme:
  name: readthedocs
  highlightjs: false
nav:
  - Overview: README.md
  - Get a model:
      - A table from file to nightly scores: docs/guide-table.md
      - Your own PyTorch model: docs/guide-pytorch.md
      - The example table: examples/README.md
  - Install:
      - Python and notebooks: docs/notebooks.md
      - Clusters: docs/clusters.md
      - GPUs: docs/gpu.md
      - Coming from other libraries: docs/coming-from.md
      - Changelog: CHANGELOG.md
  - Train:
      - Tables: docs/tables.md
      - Reading tables: docs/reading-tables.md
      - Objectives and metrics: docs/objectives.md
      - Images: docs/images.md
      - Networks: docs/models-and-data.md
      - PyTorch models: docs/pytorch.md
      - Recommenders, rankers and forecasters: docs/ids.md
      - Hugging Face and Lightning: docs/fine-tuning.md
      - TorchScripts: docs/guide-torchscript.md
  - Look:
      - Reports, the Spark UI and exports: docs/report.md
      - Explanations and constraints: docs/explaining.md
      - A run's files: docs/runs.md
  - Predict:
      - Scoring: docs/scoring.md
      - The trained model: docs/trained-model.md
  - Schedule:
      - Sweeps and nightly runs: docs/batches.md
      - The gate of nightly retraining: docs/gate.md
      - Reliability: docs/reliability.md
      - Security: docs/security.md
  - Study coupling:
      - Comparing algorithms: docs/guide-comparing.md
      - Algorithms: docs/algorithms.md
      - Mathematics: docs/mathematics.md
      - Simulations: docs/simulations.md
      - Your own coupling rule: docs/rules.md
      - Reproduction of the papers: docs/reproduction.md
      - Experiments of the papers: conf/paper/README.md
  - Look up:
      - Configuration: docs/configuration.md
      - Troubleshooting: docs/troubleshooting.md
      - Glossary: docs/glossary.md
      - Accuracy: docs/accuracy.md
      - Performance: docs/performance.md
  - Develop:
      - API: docs/api.md
      - Java reference: reference/java/index.html
      - Python reference: reference/python/index.html
      - Deeplearning4j programs: docs/deeplearning4j.md
      - Design: docs/design.md
      - Benchmarks: benchmarks/README.md
      - Architecture: ARCHITECTURE.md
      - Contributing: CONTRIBUTING.md
      - Reporting a vulnerability: SECURITY.md
