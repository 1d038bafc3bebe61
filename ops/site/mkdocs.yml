# Builds the manual as a site in ops/target/manual: mkdocs build -f ops/site/mkdocs.yml
site_name: Ashlar
docs_dir: ../docs
site_dir: ../target/manual
strict: true
use_directory_urls: false
hooks: [manual_hooks.py]
plugins: [search]
theme:
  name: material
  font: false
