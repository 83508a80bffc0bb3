canonical: [https://rest.example.org]
home: europe
