// Package dbserver reads a MySQL or MariaDB server through database/sql. It limits the number of connections, yet a
// caller that runs a query while reading other rows cannot deadlock.
//
// The connections that database/sql sees are virtual and unlimited. Each query borrows a real connection and buffers
// the result. If the result is small, the connection is released before the caller sees the first row. A large result
// is streamed and keeps its connection. The last connection never streams: its results are buffered in full, so every
// query makes progress.
//
// Values have the same types as with SQLite: int64, float64, string, []byte for binary columns, and nil. Dates, ENUM
// and SET are strings. All text is UTF-8.
//
// # Decisions
//
// The driver escapes and interpolates arguments instead of preparing statements. This takes one round trip and avoids
// the server's global limit on prepared statements. Unlike the binary protocol, it also returns FLOAT columns with the
// same digits as the dumps. See BenchmarkProtocol.
//
// Sessions are read-only. Their sql_mode matches SQLite: "x" is an identifier, || concatenates, and \ is an ordinary
// character, also in LIKE.
//
// If a connection fails before the first row, the query is retried on another. This is safe because queries only read.
//
// If an argument has characters outside a column's character set, the server rejects the comparison (errors 1267, 1270
// and 1271). The query is retried with those characters replaced by one that matches no data.
package dbserver
