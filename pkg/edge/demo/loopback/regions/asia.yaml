title: Asia Pacific (Singapore)
# Ensembl's hostname is an example. Write your own.
url: https://asia.ensembl.org
location: {lat: 1.3521, lon: 103.8198, country: SG}

# Clients assigned to this region even if another region is expected to be
# faster. The most specific rule wins: networks, then asns, countries, continents:
# serves: {countries: [NZ], networks: [133.0.0.0/8, "2001:200::/32"], asns: [2500]}

# Clients that are never sent here, even if serves matches them:
# avoid: {countries: [], asns: [], networks: []}

# Requests per second. Above soft_rps, excess clients go to their next region.
# Above hard_rps, the region takes no new clients:
# capacity: {soft_rps: 2000, hard_rps: 4000}

# The region to try before the origin on a cache miss:
# parent: europe
