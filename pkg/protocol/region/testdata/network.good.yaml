canonical: [https://rest.ensembl.org, "https://www.ensembl.org/"]
home: europe
routing: {api: proxy}
announced: {urls: ["https://*.Ensembl.org", "http://exact.example.org:8080"], networks: [198.51.100.0/24], asns: [64500]}
