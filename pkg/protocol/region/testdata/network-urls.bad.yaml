canonical: [rest.ensembl.org, "https://rest.ensembl.org/api", "https://rest_ensembl..org"]
routing: {navigation: proxy, api: [serve], nav: serve}
announced: {urls: ["https://*", "*.ensembl.org", "https://*.*.org"]}
