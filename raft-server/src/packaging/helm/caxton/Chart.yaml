apiVersion: v2
name: caxton
description: A Raft cluster that stores the tasks, state and messages of agents
type: application
version: 0.2.0
appVersion: 0.2.0
