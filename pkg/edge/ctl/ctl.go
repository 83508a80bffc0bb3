// Package ctl implements the operators' commands. Most of them talk to the admin listener of a running node.
package ctl

import "github.com/spf13/cobra"

// AddCommands adds serve and the commands of this package to edge. The help lists them by job.
func AddCommands(root, serve *cobra.Command) {
	group := func(title string, commands ...*cobra.Command) {
		root.AddGroup(&cobra.Group{ID: title, Title: title + " Commands:"})
		for _, c := range commands {
			c.GroupID = title
			root.AddCommand(c)
		}
	}

	group("Setup", demoCommand(), initCommand(), inviteCommand(), joinCommand())
	group("Node", serve, checkCommand(), filesCommand(), reloadCommand(), restartCommand(), healthcheckCommand())
	group("Network", membersCommand(), regionsCommand(), routeCommand(), topCommand(), keysCommand())
	group("Maintenance", purgeCommand(), drainCommand(), resumeCommand(), promoteCommand(),
		blockCommand(), unblockCommand())
}
