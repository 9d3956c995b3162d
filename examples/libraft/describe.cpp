// SPDX-License-Identifier: Apache-2.0
// Messages in words, for reports.
#include <absl/strings/str_cat.h>

#include "programs.hpp"
#include "wire.pb.h"

namespace libraft_example {
namespace {

using absl::StrCat;

std::string words(const wire::LogEnd& end) {
  return StrCat("entry ", end.index(), " of term ", end.term());
}

std::string words(const wire::Append& append) {
  const std::string place = words(append.previous());
  return StrCat("append ", append.entries_size(), " after ", place, ", commit ", append.commit());
}

std::string words(const wire::AppendResult& result) {
  if (result.rejected() == 0) return StrCat("stored up to ", result.last_index());
  return StrCat("rejected ", result.rejected(), ", the log ends at ", result.last_index());
}

std::string words(const wire::Reply& reply) {
  if (reply.outcome() == wire::Reply::DONE) return StrCat("done: ", reply.value());
  return reply.outcome() == wire::Reply::REFUSED ? "not the leader" : "outcome unknown";
}

std::string words(const wire::Message& m) {
  switch (m.body_case()) {
    case wire::Message::kRequestVote:
      return "request a vote, with " + words(m.request_vote().last());
    case wire::Message::kVoteResult:
      return m.vote_result().granted() ? "vote granted" : "vote denied";
    case wire::Message::kAppend:
      return words(m.append());
    case wire::Message::kAppendResult:
      return words(m.append_result());
    case wire::Message::kSnapshot:
      return StrCat("install the snapshot at ", m.snapshot().index());
    case wire::Message::kTimeoutNow:
      return "start an election";
    case wire::Message::kCall:
      return m.call().is_write() ? StrCat("write ", m.call().value()) : "read";
    case wire::Message::kReply:
      return words(m.reply());
    case wire::Message::BODY_NOT_SET:
      break;
  }
  return "empty";
}

}  // namespace

std::string describe(std::string_view bytes) {
  wire::Message message;
  if (!message.ParseFromString(std::string{bytes})) return "unreadable";
  if (message.term() == 0) return words(message);
  return StrCat("term ", message.term(), ": ", words(message));
}

}  // namespace libraft_example
