// SPDX-License-Identifier: Apache-2.0
#include "actors/admin/administration.hpp"

#include "actors/admin/member_search.hpp"
#include "actors/admin/server_requests.hpp"
#include "actors/base/former_leader.hpp"
#include "actors/runtime/runtime.hpp"

#include "resources/handle/consistency.hpp"

#include "raft/base/blocking.hpp"

#include <algorithm>

namespace atomix {
namespace {

using actors::leading_member;

// Keeps the value of `answer`, and returns its status.
template <class T>
absl::Status keep_in(T& value, absl::StatusOr<T> answer) {
  if (!answer.ok()) return answer.status();
  value = *std::move(answer);
  return absl::OkStatus();
}

template <class T>
absl::StatusOr<T> if_ok(const absl::Status& outcome, T& value) {
  if (!outcome.ok()) return outcome;
  return std::move(value);
}

}  // namespace

absl::Status administration::at_leader(const request& ask) const {
  if (options_.servers.empty())
    return absl::InvalidArgumentError("administration_options::servers is empty");
  if (options_.timeout.count() <= 0)
    return absl::InvalidArgumentError("administration_options::timeout must be positive");
  check_blocking_is_allowed();
  const auto attempt = [&] {
    const auto leader =
        actors::find_leader(options_.servers, options_.timeout, options_.tls, options_.cluster);
    return leader.ok() ? actors::repeatable_if_leader_changed(ask(*leader)) : leader.status();
  };
  return actors::with_runtime([&] { return actors::retry_for(options_.timeout, attempt); });
}

// A leader that has got a request may have committed it before it lost its leadership.
absl::Status administration::change(const request& ask) const {
  bool was_sent = false;
  const absl::Status outcome = at_leader([&](const leading_member& leader) {
    was_sent = true;
    return ask(leader);
  });
  return was_sent && absl::IsUnavailable(outcome) ? unknown_outcome(outcome) : outcome;
}

absl::Status administration::check_cluster_of(const std::string& server) const {
  return options_.cluster.empty() ? absl::OkStatus() : status_of(server).status();
}

absl::StatusOr<member_status> administration::status() const {
  member_status found;
  const auto take = [&found](const leading_member& leader) {
    found = leader.status;
    return absl::OkStatus();
  };
  return if_ok(at_leader(take), found);
}

absl::StatusOr<member_status> administration::overview() const {
  member_status found;
  const auto ask = [&](const leading_member& leader) {
    return keep_in(found, actors::overview_of(leader.endpoint, options_.timeout, options_.tls));
  };
  return if_ok(at_leader(ask), found);
}

absl::StatusOr<member_status> administration::status_of(const std::string& server) const {
  return actors::ask_server(server, options_.timeout, options_.tls, options_.cluster);
}

// Only a refusal by a former leader is repeated: other errors concern the successor.
absl::StatusOr<std::string> administration::transfer_leadership(const std::string& to) const {
  absl::StatusOr<std::string> successor;
  const absl::Status asked = at_leader([&](const leading_member& leader) {
    successor = actors::transfer_leadership(leader.endpoint, to, options_.timeout, options_.tls);
    return absl::IsFailedPrecondition(successor.status()) ? successor.status() : absl::OkStatus();
  });
  return asked.ok() ? successor : asked;
}

// A leader that is removed transfers its leadership first, so the next leader is asked for the
// outcome. It may not know the name any more, but neither does it know a mistyped one.
absl::Status administration::remove_member(const std::string& name) const {
  bool was_member = false;
  return change([&](const leading_member& leader) {
    was_member = was_member
                 || std::ranges::contains(leader.status.members, name, &member_status::peer::name);
    const absl::Status answer =
        actors::remove_member(leader.endpoint, name, options_.timeout, options_.tls);
    return was_member && absl::IsNotFound(answer) ? absl::OkStatus() : answer;
  });
}

absl::Status administration::set_member_kind(const std::string& name, member_kind kind) const {
  return change([&](const leading_member& leader) {
    return actors::set_member_kind(leader.endpoint, name, kind, options_.timeout, options_.tls);
  });
}

absl::Status administration::set_balance(
    std::uint64_t quorum_hint, std::uint64_t backup_count) const {
  return change([&](const leading_member& leader) {
    return actors::set_balance(
        leader.endpoint, quorum_hint, backup_count, options_.timeout, options_.tls);
  });
}

absl::StatusOr<std::vector<std::string>> administration::finish_upgrade() const {
  std::vector<std::string> features;
  const auto ask = [&](const leading_member& leader) {
    return keep_in(
        features, actors::finish_upgrade(leader.endpoint, options_.timeout, options_.tls));
  };
  return if_ok(change(ask), features);
}

absl::Status administration::set_quota(std::uint64_t bytes) const {
  return change([&](const leading_member& leader) {
    return actors::set_quota(leader.endpoint, bytes, options_.timeout, options_.tls);
  });
}

absl::StatusOr<std::vector<session_info>> administration::list_sessions() const {
  std::vector<session_info> all;
  const auto ask = [&](const leading_member& leader) {
    return keep_in(all, actors::list_sessions(leader.endpoint, options_.timeout, options_.tls));
  };
  return if_ok(at_leader(ask), all);
}

absl::Status administration::close_session(session_id which) const {
  return change([&](const leading_member& leader) {
    return actors::close_session(leader.endpoint, which, options_.timeout, options_.tls);
  });
}

absl::StatusOr<std::uint64_t> administration::take_snapshot(const std::string& server) const {
  if (absl::Status ours = check_cluster_of(server); !ours.ok()) return ours;
  return actors::take_snapshot(server, options_.timeout, options_.tls);
}

}  // namespace atomix
