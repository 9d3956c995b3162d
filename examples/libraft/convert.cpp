// SPDX-License-Identifier: Apache-2.0
#include "convert.hpp"

namespace libraft_example {
namespace {

wire::LogEnd log_end(raft_index index, raft_term term) {
  wire::LogEnd end;
  end.set_index(index);
  end.set_term(term);
  return end;
}

raft_configuration members_of(const wire::Snapshot& snapshot) {
  raft_configuration members;
  raft_configuration_init(&members);
  for (const wire::Member& each : snapshot.members())
    raft_configuration_add(&members, each.id(), each.address().c_str(), each.role());
  return members;
}

void fill(wire::Message& out, const raft_request_vote& in) {
  out.set_term(in.term);
  *out.mutable_request_vote()->mutable_last() = log_end(in.last_log_index, in.last_log_term);
  out.mutable_request_vote()->set_disrupt_leader(in.disrupt_leader);
  out.mutable_request_vote()->set_pre_vote(in.pre_vote);
}

void fill(wire::Message& out, const raft_request_vote_result& in) {
  out.set_term(in.term);
  out.mutable_vote_result()->set_granted(in.vote_granted);
  out.mutable_vote_result()->set_pre_vote(in.pre_vote);
}

void fill(wire::Message& out, const raft_append_entries& in) {
  out.set_term(in.term);
  *out.mutable_append()->mutable_previous() = log_end(in.prev_log_index, in.prev_log_term);
  out.mutable_append()->set_commit(in.leader_commit);
  *out.mutable_append()->mutable_entries() = to_wire(std::span{in.entries, in.n_entries});
}

void fill(wire::Message& out, const raft_append_entries_result& in) {
  out.set_term(in.term);
  out.mutable_append_result()->set_rejected(in.rejected);
  out.mutable_append_result()->set_last_index(in.last_log_index);
}

void fill(wire::Message& out, raft_install_snapshot in) {
  out.set_term(in.term);
  *out.mutable_snapshot() =
      to_wire(raft_snapshot{in.last_index, in.last_term, in.conf, in.conf_index, &in.data, 1});
}

void fill(wire::Message& out, const raft_timeout_now& in) {
  out.set_term(in.term);
  *out.mutable_timeout_now() = log_end(in.last_log_index, in.last_log_term);
}

}  // namespace

std::string to_wire(const raft_buffer& buffer) {
  return {static_cast<const char*>(buffer.base), buffer.len};
}

entry_list to_wire(std::span<const raft_entry> entries) {
  entry_list out;
  for (const raft_entry& each : entries) {
    wire::Entry* entry = out.Add();
    entry->set_term(each.term);
    entry->set_type(each.type);
    entry->set_data(to_wire(each.buf));
  }
  return out;
}

wire::Snapshot to_wire(const raft_snapshot& snapshot) {
  wire::Snapshot out;
  out.set_index(snapshot.index);
  out.set_term(snapshot.term);
  for (const auto& each : std::span{snapshot.configuration.servers, snapshot.configuration.n}) {
    wire::Member* member = out.add_members();
    member->set_id(each.id);
    member->set_address(each.address);
    member->set_role(each.role);
  }
  out.set_members_index(snapshot.configuration_index);
  for (const raft_buffer& each : std::span{snapshot.bufs, snapshot.n_bufs})
    out.mutable_data()->append(to_wire(each));
  return out;
}

wire::Message to_wire(const raft_message& message) {
  wire::Message out;
  if (message.type == RAFT_IO_REQUEST_VOTE) fill(out, message.request_vote);
  if (message.type == RAFT_IO_REQUEST_VOTE_RESULT) fill(out, message.request_vote_result);
  if (message.type == RAFT_IO_APPEND_ENTRIES) fill(out, message.append_entries);
  if (message.type == RAFT_IO_APPEND_ENTRIES_RESULT) fill(out, message.append_entries_result);
  if (message.type == RAFT_IO_INSTALL_SNAPSHOT) fill(out, message.install_snapshot);
  if (message.type == RAFT_IO_TIMEOUT_NOW) fill(out, message.timeout_now);
  return out;
}

raft_buffer to_raft(std::string_view bytes) {
  const raft_buffer buffer{raft_malloc(bytes.size()), bytes.size()};
  bytes.copy(static_cast<char*>(buffer.base), buffer.len);
  return buffer;
}

// The library wants the data of all entries in one block, each at a multiple of 8 bytes.
raft_entry* to_raft(const entry_list& entries) {
  if (entries.empty()) return nullptr;
  const auto padded = [](const wire::Entry& entry) {
    return (entry.data().size() / 8 + 1) * 8;
  };
  size_t size = 0;
  for (const wire::Entry& each : entries)
    size += padded(each);
  char* const batch = static_cast<char*>(raft_malloc(size));
  auto* const out = static_cast<raft_entry*>(raft_calloc(entries.size(), sizeof(raft_entry)));
  char* data = batch;
  for (raft_entry* entry = out; const wire::Entry& each : entries) {
    const size_t length = each.data().copy(data, each.data().size());
    *entry++ = {each.term(), static_cast<unsigned short>(each.type()), {data, length}, batch};
    data += padded(each);
  }
  return out;
}

raft_snapshot* to_raft(const wire::Snapshot& snapshot) {
  raft_buffer* const data = raft_copy(to_raft(snapshot.data()));
  return raft_copy(
      raft_snapshot{
          snapshot.index(),
          snapshot.term(),
          members_of(snapshot),
          snapshot.members_index(),
          data,
          1});
}

raft_message to_raft(const wire::Message& message) {
  raft_message out{};
  out.server_id = message.sender();
  out.server_address = message.sender_address().c_str();
  const raft_term term = message.term();
  if (message.has_request_vote()) {
    const wire::RequestVote& in = message.request_vote();
    out.type = RAFT_IO_REQUEST_VOTE;
    out.request_vote = {
        term,
        out.server_id,
        in.last().index(),
        in.last().term(),
        in.disrupt_leader(),
        in.pre_vote()};
  } else if (message.has_vote_result()) {
    const wire::VoteResult& in = message.vote_result();
    out.type = RAFT_IO_REQUEST_VOTE_RESULT;
    out.request_vote_result = {term, in.granted(), static_cast<raft_tribool>(in.pre_vote())};
  } else if (message.has_append()) {
    const wire::Append& in = message.append();
    const auto count = static_cast<unsigned>(in.entries_size());
    out.type = RAFT_IO_APPEND_ENTRIES;
    out.append_entries = {
        term,
        in.previous().index(),
        in.previous().term(),
        in.commit(),
        to_raft(in.entries()),
        count};
  } else if (message.has_append_result()) {
    const wire::AppendResult& in = message.append_result();
    out.type = RAFT_IO_APPEND_ENTRIES_RESULT;
    out.append_entries_result = {term, in.rejected(), in.last_index()};
  } else if (message.has_snapshot()) {
    const wire::Snapshot& in = message.snapshot();
    out.type = RAFT_IO_INSTALL_SNAPSHOT;
    out.install_snapshot = {
        term, in.index(), in.term(), members_of(in), in.members_index(), to_raft(in.data())};
  } else if (message.has_timeout_now()) {
    out.type = RAFT_IO_TIMEOUT_NOW;
    out.timeout_now = {term, message.timeout_now().index(), message.timeout_now().term()};
  }
  return out;
}

}  // namespace libraft_example
