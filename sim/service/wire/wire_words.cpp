// SPDX-License-Identifier: Apache-2.0
#include "sim/service/wire/wire_words.hpp"

#include "sim/world/recording/write_words.hpp"

#include "net/frame.hpp"
#include "net/wire.pb.h"
#include "net/wire_codec.hpp"
#include "resources/session.pb.h"

#include "raft/core/describe.hpp"

#include <absl/strings/str_cat.h>
#include <absl/strings/substitute.h>

#include <variant>

namespace atomix::sim {
namespace {

std::string data_words(const std::string& bytes, const more_words& more) {
  log::Entry e;
  if (!e.ParseFromString(bytes)) return "(damaged)";
  switch (e.body_case()) {
    case log::Entry::kOpenSession:
      return "opens a session";
    case log::Entry::kCommand: {
      const log::Command& c = e.command();
      if (c.operation().empty()) return absl::StrCat("deletes ", c.resource());
      const described_call said =
          describe_call({c.resource(), c.type()}, false, c.operation(), more);
      return absl::StrCat(
          "session ", c.session(), " #", c.sequence(), ": ", said.object, " ", said.text());
    }
    case log::Entry::kKeepAlive:
      return absl::StrCat("session ", e.keep_alive().session(), " lives");
    case log::Entry::kKeepAlives:
      return absl::StrCat(e.keep_alives().sessions_size(), " keep-alives");
    case log::Entry::kCloseSession:
      return absl::StrCat("session ", e.close_session().session(), " closes");
    case log::Entry::kCompare:
      return absl::StrCat("compare the states from resource ", e.compare().resource());
    case log::Entry::kTimeOfDay:
      return absl::StrCat("the time of day is ", e.time_of_day().ms(), " ms");
    case log::Entry::BODY_NOT_SET:
      break;
  }
  return "nothing";
}

std::string request_words(const wire::Request& r, const more_words& more) {
  switch (r.body_case()) {
    case wire::Request::kOpenSession:
      return "opens a session";
    case wire::Request::kAttach:
      return absl::StrCat("attaches session ", r.attach().session());
    case wire::Request::kCommand:
      return data_words(r.command().entry(), more);
    case wire::Request::kQuery: {
      log::Query q;
      if (!q.ParseFromString(r.query().query())) return "query";
      const described_call said =
          describe_call({q.resource(), q.type()}, true, q.operation(), more);
      return absl::Substitute(
          "session $0 query $1: $2 $3",
          r.query().session(),
          r.query().id(),
          said.object,
          said.text());
    }
    case wire::Request::kKeepAlive:
      return absl::StrCat("session ", r.keep_alive().session(), " lives");
    case wire::Request::kCloseSession:
      return absl::StrCat("session ", r.close_session().session(), " closes");
    case wire::Request::kStatus:
      return "status?";
    case wire::Request::kPing:
      return "ping";
    case wire::Request::kTransferLeadership:
      return "hands leadership over to " + r.transfer_leadership().to();
    case wire::Request::kFinishUpgrade:
      return "finishes the upgrade";
    case wire::Request::kSetKind:
      return "sets the kind of " + r.set_kind().name();
    case wire::Request::kListSessions:
      return "lists the sessions";
    case wire::Request::kEndSession:
      return "ends session " + std::to_string(r.end_session().session());
    case wire::Request::kSetBalance:
      return "sets the goal of balancing";
    case wire::Request::kInitCluster:
      return r.init_cluster().only_asks() ? "empty?" : "orders a new cluster";
    case wire::Request::kSetQuota:
      return "sets the quota";
    case wire::Request::kRemoveMember:
      return "removes " + r.remove_member().name();
    case wire::Request::kSnapshot:
      return "asks for a part of a snapshot";
    case wire::Request::BODY_NOT_SET:
      break;
  }
  return "nothing";
}

std::string response_words(const wire::Response& r) {
  const auto failed = [](std::uint32_t code) {
    return code == 0 ? std::string{} : absl::StrCat(" failed, code ", code);
  };
  switch (r.body_case()) {
    case wire::Response::kSessionOpened:
      return absl::StrCat("session ", r.session_opened().session(), " is open");
    case wire::Response::kAttached:
      return absl::StrCat("session ", r.attached().session(), " is attached");
    case wire::Response::kReply:
      return absl::Substitute(
          "reply to #$0, index $1$2",
          r.reply().sequence(),
          r.reply().index(),
          failed(r.reply().code()));
    case wire::Response::kQueryReply:
      return absl::Substitute(
          "reply to query $0, index $1$2",
          r.query_reply().id(),
          r.query_reply().index(),
          failed(r.query_reply().code()));
    case wire::Response::kEvent:
      return absl::Substitute(
          "event $0 of $1, index $2", r.event().number(), r.event().resource(), r.event().index());
    case wire::Response::kSessionKept:
      return absl::StrCat("session ", r.session_kept().session(), " is kept alive");
    case wire::Response::kSessionGone:
      return absl::StrCat("session ", r.session_gone().session(), " is gone");
    case wire::Response::kRedirect:
      return absl::StrCat("redirect: term ", r.redirect().leadership().term());
    case wire::Response::kOutOfOrder:
      return absl::StrCat("send again from #", r.out_of_order().expected());
    case wire::Response::kAcknowledge:
      return absl::StrCat("session ", r.acknowledge().session(), " must acknowledge its events");
    case wire::Response::kStatus:
      return "status";
    case wire::Response::kPong:
      return "pong";
    case wire::Response::kUpgradeFinished:
      return "upgrade finished" + failed(r.upgrade_finished().code());
    case wire::Response::kKindSet:
      return "kind set" + failed(r.kind_set().code());
    case wire::Response::kSessionList:
      return "sessions" + failed(r.session_list().code());
    case wire::Response::kSessionEnded:
      return "session ended" + failed(r.session_ended().code());
    case wire::Response::kBalanceSet:
      return "goal of balancing set" + failed(r.balance_set().code());
    case wire::Response::kInitState:
      return r.init_state().has_data() ? "has data" : "is empty";
    case wire::Response::kQuotaSet:
      return "quota set" + failed(r.quota_set().code());
    case wire::Response::kMemberRemoved:
      return "member removed" + failed(r.member_removed().code());
    case wire::Response::kLeadershipTransferred:
      return r.leadership_transferred().leader() + " leads";
    case wire::Response::kSnapshot:
      return "part of a snapshot";
    case wire::Response::BODY_NOT_SET:
      break;
  }
  return "nothing";
}

template <class Batch, class Words>
std::string batch_words(const net::frame& f, Batch batch, Words words) {
  if (!batch.ParseFromArray(f.payload.view().data(), static_cast<int>(f.payload.size())))
    return "(damaged)";
  part_list all;
  if constexpr (std::is_same_v<Batch, wire::RequestBatch>) {
    for (const wire::Request& r : batch.requests())
      all.add(words(r));
  } else {
    for (const wire::Response& r : batch.responses())
      all.add(words(r));
  }
  return all.text();
}

std::string frame_words(
    const net::frame& f, const more_words& more, const message_describer& describe) {
  switch (f.type) {
    case net::frame_type::peer_hello:
    case net::frame_type::client_hello:
      return "hello";
    case net::frame_type::server_hello:
      return "hello reply";
    case net::frame_type::refusal:
      return "refusal";
    case net::frame_type::raft_message: {
      const auto m = net::decode_raft_message(f.payload);
      return m.ok() ? message_words(*m, more) : "(damaged)";
    }
    case net::frame_type::snapshot_request:
      return "asks for a part of a snapshot";
    case net::frame_type::snapshot_part:
      return "part of a snapshot";
    case net::frame_type::state_hashes:
      return "hashes of a slice of its state";
    case net::frame_type::quiet_hashes:
      return "hashes of a slice of its quiet state";
    case net::frame_type::clock:
      return "its time of day";
    case net::frame_type::relay_request:
      return "asks for a relay";
    case net::frame_type::relayed_client:
      return "relayed client";
    case net::frame_type::members:
      return "list of members";
    case net::frame_type::read_index:
      return "read index";
    case net::frame_type::room:
      return "room on its disk";
    case net::frame_type::part:
      return "part of a large message";
    case net::frame_type::receipt:
      return "receipt for a part";
    case net::frame_type::direct_request:
      return "message to another client";
    case net::frame_type::direct_reply:
      return "answer of another client";
    case net::frame_type::user_message:
      return channel_words(f, describe);
    case net::frame_type::requests:
      return batch_words(
          f, wire::RequestBatch{}, [&](const wire::Request& r) { return request_words(r, more); });
    case net::frame_type::responses:
      return batch_words(f, wire::ResponseBatch{}, response_words);
  }
  return "?";
}

}  // namespace

std::string content_words(const raft::entry& e, const more_words& more) {
  if (e.kind == raft::entry_kind::command) return data_words(std::string(e.data.view()), more);
  return raft::describe(e).substr(raft::describe(e.id).size() + 1);
}

std::string place_words(const raft::entry_id& id) {
  return absl::StrCat("term ", id.term.value(), " index ", id.index.value());
}

std::string message_words(const raft::message& m, const more_words& more) {
  const auto* const append = std::get_if<raft::append_request>(&m);
  if (append == nullptr) return raft::describe(m);
  part_list entries;
  for (const raft::entry& e : append->entries)
    entries.add(absl::StrCat(raft::describe(e.id), " ", content_words(e, more)));
  return absl::Substitute(
      "append term=$0 previous=$1 commit=$2 [$3]",
      append->term.value(),
      raft::describe(append->previous),
      append->commit.value(),
      entries.text());
}

std::string write_words(
    std::string_view bytes, const more_words& more, const message_describer& describe) {
  return write_words(bytes, [&](const net::frame& f) { return frame_words(f, more, describe); });
}

}  // namespace atomix::sim
