# .ci/site builds the manual with these settings. The navigation comes from docs/README.md.
site_name: Highlander for Java
site_url: https://highlander.invalid/
docs_dir: ../../../docs
site_dir: ../../../target/site
hooks: [hooks.py]
extra_css: [layout.css]
not_in_nav: /adr/0*.md

# The site loads nothing from other hosts. So it has no web font, and no repo_url, for which the theme would call GitHub's API.
extra:
  sources: https://highlander.invalid/highlander/blob/main/
theme:
  name: material
  font: false
  features: [navigation.tabs, navigation.sections, navigation.footer, content.code.copy]
  palette:
    - {media: '(prefers-color-scheme: light)', scheme: default}
    - {media: '(prefers-color-scheme: dark)', scheme: slate}

plugins:
  - search:
      separator: '[\s\-,:;!?=\[\]()"`/@]+|\.(?!\d)'
      pipeline: [stopWordFilter, stemmer]
      fields:
        title: {boost: 3}

validation:
  omitted_files: warn
  absolute_links: warn
  unrecognized_links: warn
  anchors: warn

markdown_extensions:
  - pymdownx.highlight
  - pymdownx.superfences
  - pymdownx.tasklist: {custom_checkbox: true}
  - toc:
      permalink: true
      # Headings get the same anchors as on GitHub.
      slugify: !!python/object/apply:pymdownx.slugs.slugify {kwds: {case: lower}}
