# SPDX-License-Identifier: Apache-2.0
apiVersion: v2
name: atomix
description: A cluster of Atomix, for locks, elections, maps and queues that survive the failure of servers
type: application
version: 0.3.0
kubeVersion: ">=1.27.0-0"
