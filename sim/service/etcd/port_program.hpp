// SPDX-License-Identifier: Apache-2.0
/// \file The program "etcd" of campaigns: each client runs etcd's port on its session, and uses it.
#pragma once

#include <functional>
#include <string>

namespace google::protobuf {
class Message;  // NOLINT(readability-identifier-naming)
}  // namespace google::protobuf

namespace atomix::simulated_etcd {

/// Gets each request with its path in gRPC. May be null.
using request_observer =
    std::function<void(const std::string& method, const google::protobuf::Message& request)>;

/// Some runs then have clients of etcd's port. Requires: no run has begun.
void add_observed_port_program(request_observer observer);

/// Adds clients of the etcd port to some runs. Call it before any run.
void add_port_program();

}  // namespace atomix::simulated_etcd
