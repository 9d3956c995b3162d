// SPDX-License-Identifier: Apache-2.0
/// \file The messages of etcd's API, under the name `api`.
#pragma once

#include "server/etcd/etcd.pb.h"

namespace atomix::server::etcd {

namespace api = tools::etcd::api;  // the package of etcd.proto

}  // namespace atomix::server::etcd
