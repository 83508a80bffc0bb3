# Network-wide settings. Ensembl's hostnames are an example. Write your own.

# URLs that every region serves. Links use the first.
canonical:
  - https://rest.ensembl.org
  - https://www.ensembl.org

# The region for clients whose location is unknown.
home: europe

# How requests to a canonical hostname are handled.
routing:
  # A page load in a browser: redirect (to the nearest region) or serve.
  navigation: redirect
  # An API call: serve (here), proxy (through here) or redirect. Many API clients
  # do not follow redirects.
  api: serve

# A node may announce a region that has no file here if its URL matches one of
# these ("*" is one label). Without this section, such regions are rejected.
announced:
  urls: ["https://*.ensembl.org"]

# Ensembl's download sites. Each region serves them below /datasets/NAME/.
# datasets:
#   ftp: {kind: files, origins: [https://ftp.ensembl.org], hostnames: [ftp.example.org]}
#   organisms: {kind: files, origins: [https://ftp.ebi.ac.uk/pub/ensemblorganisms]}
