datasets: [grch37]
