// Package data checks which data a client gets if the origins differ, fail or lie:
//   - What can be answered is answered; see TestWhatCanBeAnsweredIsAnswered, and its exceptions.
//   - A region switches to new data as one, and only an operator makes it go back.
//   - Neither the sample nor another server's page takes the place of real data; see TestBadDays.
//   - A replica answers only for the data that it holds.
package data
