title: "Asia Pacific (Singapore) – 東南"
url: HTTPS://Asia.Ensembl.org:443/
location: {lat: 1.3521, lon: 103.8198, country: SG}
serves: {continents: [OC, AS], countries: [NO, JP, JP], networks: [2001:200::/32, 133.0.0.0/8], asns: [64501, 64500]}
avoid: {countries: [], asns: [64511], networks: [203.0.113.0/24]}
capacity: {soft_rps: 2000, hard_rps: 4e3}
parent: europe
state: canary
share: 5
