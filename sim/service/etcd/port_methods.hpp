// SPDX-License-Identifier: Apache-2.0
/// \file The calls of etcd's API that simulated clients make.
#pragma once

#include "sim/service/etcd/port_call.hpp"

namespace atomix::simulated_etcd::rpcs {

inline constexpr rpc range{"/etcdserverpb.KV/Range", "kv/range"};
inline constexpr rpc put{"/etcdserverpb.KV/Put", "kv/put"};
inline constexpr rpc delete_range{"/etcdserverpb.KV/DeleteRange", "kv/deleterange"};
inline constexpr rpc txn{"/etcdserverpb.KV/Txn", "kv/txn"};
inline constexpr rpc compact{"/etcdserverpb.KV/Compact", "kv/compaction"};
inline constexpr rpc watch{"/etcdserverpb.Watch/Watch", "watch", true};

inline constexpr rpc grant{"/etcdserverpb.Lease/LeaseGrant", "lease/grant"};
inline constexpr rpc revoke{"/etcdserverpb.Lease/LeaseRevoke", "kv/lease/revoke"};
inline constexpr rpc time_to_live{"/etcdserverpb.Lease/LeaseTimeToLive", "lease/timetolive"};
inline constexpr rpc leases{"/etcdserverpb.Lease/LeaseLeases", "lease/leases"};
inline constexpr rpc keep_alive{"/etcdserverpb.Lease/LeaseKeepAlive", "lease/keepalive", true};

inline constexpr rpc lock{"/v3lockpb.Lock/Lock", "lock/lock"};
inline constexpr rpc unlock{"/v3lockpb.Lock/Unlock", "lock/unlock"};
inline constexpr rpc campaign{"/v3electionpb.Election/Campaign", "election/campaign"};
inline constexpr rpc proclaim{"/v3electionpb.Election/Proclaim", "election/proclaim"};
inline constexpr rpc resign{"/v3electionpb.Election/Resign", "election/resign"};
inline constexpr rpc leader{"/v3electionpb.Election/Leader", "election/leader"};
inline constexpr rpc observe{"/v3electionpb.Election/Observe", "election/observe", true};

inline constexpr rpc members{"/etcdserverpb.Cluster/MemberList", "cluster/member/list"};
inline constexpr rpc status{"/etcdserverpb.Maintenance/Status", "maintenance/status"};
inline constexpr rpc alarm{"/etcdserverpb.Maintenance/Alarm", "maintenance/alarm"};
inline constexpr rpc defragment{"/etcdserverpb.Maintenance/Defragment", "maintenance/defragment"};
inline constexpr rpc move_leader{
    "/etcdserverpb.Maintenance/MoveLeader", "maintenance/transfer-leadership"};
inline constexpr rpc health{"/grpc.health.v1.Health/Check"};

inline constexpr rpc authenticate{"/etcdserverpb.Auth/Authenticate", "auth/authenticate"};
inline constexpr rpc auth_status{"/etcdserverpb.Auth/AuthStatus", "auth/status"};
/// The port does not serve this method.
inline constexpr rpc add_user{"/etcdserverpb.Auth/UserAdd", "auth/user/add"};

}  // namespace atomix::simulated_etcd::rpcs
