#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# Starts one node of RabbitMQ. Its schedulers do not spin, because that costs the simulator much time.
export PATH="$PWD/installed/bin:$PATH" HOME=/data LANG=C.UTF-8
export RABBITMQ_NODENAME="rabbit@$NODE" RABBITMQ_CONFIG_FILE="$PWD/rabbitmq.conf" RABBITMQ_MNESIA_BASE=/data/db
export RABBITMQ_LOGS=- RABBITMQ_LOG_BASE=/tmp RABBITMQ_ENABLED_PLUGINS_FILE=/tmp/plugins
export RABBITMQ_SERVER_ADDITIONAL_ERL_ARGS="-setcookie test +sbwt none +sbwtdcpu none +sbwtdio none +S 1:1 +SDio 2"
server=$PWD/installed/lib/rabbitmq/sbin/rabbitmq-server
cd /data && exec "$server"
