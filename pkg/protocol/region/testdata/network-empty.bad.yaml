canonical: []
home:
