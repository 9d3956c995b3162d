// SPDX-License-Identifier: Apache-2.0
#include "raft/core/message_check.hpp"

#include "raft/core/configuration.hpp"

namespace atomix::raft {
namespace {

absl::Status broken(const char* rule) {
  return absl::InvalidArgumentError(rule);
}

/// Entries count from index 1 and term 1; {0, 0} is the position before them.
bool is_place(const entry_id& id) {
  return id.term.is_none() == id.index.is_none();
}

absl::Status impossible(const char* what) {
  return absl::FailedPreconditionError(what);
}

/// No real term or index gets this large, and it would leave no room to count on.
constexpr std::uint64_t number_max = std::uint64_t{1} << 62U;

template <class M>
bool goes_too_far(const M& m) {
  return m.term.value() >= number_max;
}

/// `before` is the term of the entry before them, `time` its log time if that is known.
absl::Status check_entries(
    term_t before, const std::vector<entry>& entries, log_time time = log_time{}) {
  for (const entry& e : entries) {
    if (e.id.term.is_none()) return broken("an entry has no term");
    if (e.id.term < before) return broken("the terms of entries fall");
    if (e.time < time) return broken("the times of entries fall");
    if (e.kind == entry_kind::configuration && !decode_configuration(e.data.view()).ok())
      return broken("a configuration cannot be read");
    before = e.id.term;
    time = e.time;
  }
  if (time.value() >= number_max) return broken("the time of an entry is beyond all times");
  return absl::OkStatus();
}

struct rules {
  absl::Status operator()(const vote_request& m) const {
    if (m.term.is_none()) return broken("a vote request has no term");
    if (!is_place(m.last)) return broken("a vote request names no last entry");
    if (m.last.term > m.term) return broken("a candidate's last entry is of a later term");
    return absl::OkStatus();
  }
  absl::Status operator()(const append_request& m) const {
    if (m.term.is_none()) return broken("an append has no term");
    if (!is_place(m.previous)) return broken("an append names no entry to follow");
    if (auto sound = check_entries(m.previous.term, m.entries); !sound.ok()) return sound;
    const term_t last = m.entries.empty() ? m.previous.term : m.entries.back().id.term;
    if (last > m.term) return broken("an entry is of a later term than its leader");
    return absl::OkStatus();
  }
  absl::Status operator()(const heartbeat& m) const {
    if (m.time.value() >= number_max) return broken("a heartbeat's time is beyond all times");
    return m.term.is_none() ? broken("a heartbeat has no term") : absl::OkStatus();
  }
  absl::Status operator()(const timeout_now& m) const {
    return m.term.is_none() ? broken("a leader has no term") : absl::OkStatus();
  }
  absl::Status operator()(const log_begins& m) const {
    const bool is_entry = !m.behind.index.is_none() && is_place(m.behind);
    if (!is_entry) return broken("a log begins behind no entry");
    return m.behind.term > m.term ? broken("an entry is of a later term than its leader")
                                  : absl::OkStatus();
  }
  // A voter may have no term yet.
  absl::Status operator()(const vote_reply&) const { return absl::OkStatus(); }
  absl::Status operator()(const append_reply&) const { return absl::OkStatus(); }
  absl::Status operator()(const heartbeat_reply&) const { return absl::OkStatus(); }
};

/// What a node knows for certain: that it leads its term, and what is committed.
struct rules_of_a_node {
  const core& known;
  status now;

  [[nodiscard]] bool leads(term_t term) const {
    return now.role == role_name::leader && now.state.term == term;
  }
  absl::Status operator()(const append_request& m) const {
    if (leads(m.term)) return impossible("a second member leads the same term");
    // An earlier term; the sender is told the current one.
    if (m.term < now.state.term) return absl::OkStatus();
    for (const entry& e : m.entries) {
      if (e.id.index > now.commit) break;
      if (!known.holds(e.id)) return impossible("an entry that was committed is replaced");
    }
    return absl::OkStatus();
  }
  absl::Status operator()(const heartbeat& m) const {
    return leads(m.term) ? impossible("a second member leads the same term") : absl::OkStatus();
  }
  absl::Status operator()(const timeout_now& m) const {
    return leads(m.term) ? impossible("a second member leads the same term") : absl::OkStatus();
  }
  absl::Status operator()(const log_begins& m) const {
    if (leads(m.term)) return impossible("a second member leads the same term");
    const bool contradicts =
        m.term >= now.state.term && m.behind.index <= now.commit && !known.holds(m.behind);
    return contradicts ? impossible("an entry that was committed is replaced") : absl::OkStatus();
  }
  absl::Status operator()(const append_reply& m) const {
    const bool too_much = leads(m.term) && m.accepted && m.index > now.last.index;
    return too_much ? impossible("a follower holds more than its leader") : absl::OkStatus();
  }
  template <class Other>
  absl::Status operator()(const Other&) const {
    return absl::OkStatus();
  }
};

}  // namespace

absl::Status check_message(const message& m) {
  if (std::visit([](const auto& any) { return goes_too_far(any); }, m))
    return broken("a term is beyond all terms");
  return std::visit(rules{}, m);
}

absl::Status check_recovered(const recovered_state& found) {
  if (found.state.term.value() >= number_max) return broken("the term is beyond all terms");
  if (auto sound = check_entries(found.start.id.term, found.entries, found.start.time); !sound.ok())
    return sound;
  const bool ahead = !found.entries.empty() && found.entries.back().id.term > found.state.term;
  return ahead ? broken("an entry is of a later term than the member") : absl::OkStatus();
}

absl::Status check_against(const core& known, const message& m) {
  return std::visit(rules_of_a_node{known, known.view()}, m);
}

}  // namespace atomix::raft
