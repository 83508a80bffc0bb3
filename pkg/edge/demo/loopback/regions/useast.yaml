title: US East (Ashburn)
# Ensembl's hostname is an example. Write your own.
url: https://useast.ensembl.org
location: {lat: 39.0438, lon: -77.4874, country: US}

# To take the region out of service without losing requests, write
#   state: draining
# and wait until its traffic has ended. Its own hostname keeps working.
# To try it on some of its clients first:
#   state: canary
#   share: 5          # percent
