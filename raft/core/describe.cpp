// SPDX-License-Identifier: Apache-2.0
#include "raft/core/describe.hpp"

#include "raft/core/configuration.hpp"

#include <absl/strings/str_cat.h>
#include <absl/strings/str_join.h>
#include <absl/strings/substitute.h>

namespace atomix::raft {
namespace {

std::string node_list(const std::set<node_id>& set) {
  return absl::StrCat(
      "(",
      absl::StrJoin(
          set, " ", [](std::string* out, node_id id) { absl::StrAppend(out, id.value()); }),
      ")");
}

std::string describe_configuration(const entry& e) {
  const auto c = decode_configuration(e.data.view());
  if (!c.ok()) return "configuration(damaged)";
  std::string text = "voters" + node_list(c->voters);
  if (!c->outgoing.empty()) text += " outgoing" + node_list(c->outgoing);
  if (!c->learners.empty()) text += " learners" + node_list(c->learners);
  return text;
}

const char* ballot_name(ballot kind) {
  return kind == ballot::vote ? "vote" : "pre-vote";
}

struct writer {
  std::string operator()(const vote_request& m) const {
    return absl::Substitute(
        "$0-request term=$1 last=$2$3",
        ballot_name(m.kind),
        m.term.value(),
        describe(m.last),
        m.handed_over ? " handed-over" : "");
  }
  std::string operator()(const vote_reply& m) const {
    const char* answer = m.granted ? " granted" : " refused";
    return absl::StrCat(ballot_name(m.kind), "-reply term=", m.term.value(), answer);
  }
  std::string operator()(const append_request& m) const {
    const auto entries = absl::StrJoin(
        m.entries, ", ", [](std::string* out, const entry& e) { *out += describe(e); });
    return absl::Substitute(
        "append term=$0 previous=$1 commit=$2 [$3]",
        m.term.value(),
        describe(m.previous),
        m.commit.value(),
        entries);
  }
  std::string operator()(const append_reply& m) const {
    const auto head = absl::StrCat("append-reply term=", m.term.value());
    if (m.accepted) return absl::StrCat(head, " accepted=", m.index.value());
    return absl::StrCat(head, " refused=", m.index.value(), " hint=", describe(m.hint));
  }
  std::string operator()(const heartbeat& m) const {
    return absl::Substitute(
        "heartbeat term=$0 commit=$1 round=$2 time=$3",
        m.term.value(),
        m.commit.value(),
        m.round,
        m.time.value());
  }
  std::string operator()(const heartbeat_reply& m) const {
    return absl::StrCat("heartbeat-reply term=", m.term.value(), " round=", m.round);
  }
  std::string operator()(const timeout_now& m) const {
    return absl::StrCat("timeout-now term=", m.term.value());
  }
  std::string operator()(const log_begins& m) const {
    return absl::StrCat(
        "log-begins term=",
        m.term.value(),
        " behind=",
        describe(m.behind),
        " commit=",
        m.commit.value());
  }
};

}  // namespace

std::string describe(entry_id id) {
  return absl::StrCat(id.term.value(), "/", id.index.value());
}

std::string describe(const entry& e) {
  const std::string id = describe(e.id);
  switch (e.kind) {
    case entry_kind::term_start:
      return id + " start";
    case entry_kind::command:
      return absl::StrCat(id, " ", std::string(e.data.view()));
    case entry_kind::configuration:
      return absl::StrCat(id, " ", describe_configuration(e));
    case entry_kind::time:
      return absl::StrCat(id, " time=", e.time.value());
  }
  return id + " unknown";
}

std::string describe(const message& m) {
  return std::visit(writer{}, m);
}

}  // namespace atomix::raft
