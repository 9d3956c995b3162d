// SPDX-License-Identifier: Apache-2.0
#include "adapter.hpp"

namespace libraft_example {
namespace {

// A C function that calls `Method` of the adapter.
template <auto Method, class... Arguments>
auto forward_to(raft_io* io, Arguments... arguments) {
  return (static_cast<adapter*>(io->impl)->*Method)(arguments...);
}

}  // namespace

adapter::adapter(atomix::context& c, variant kind, hooks server)
    : context_(c), kind_(kind), server_(std::move(server)), storage_(c) {
  io_.version = 1;
  io_.impl = this;
  io_.init = forward_to<&adapter::init>;
  io_.bootstrap = forward_to<&adapter::bootstrap>;
  io_.load = forward_to<&adapter::load>;
  io_.start = forward_to<&adapter::start>;
  io_.set_term = forward_to<&adapter::set_term>;
  io_.set_vote = forward_to<&adapter::set_vote>;
  io_.send = forward_to<&adapter::send>;
  io_.append = forward_to<&adapter::append>;
  io_.truncate = forward_to<&adapter::truncate>;
  io_.snapshot_put = forward_to<&adapter::snapshot_put>;
  io_.snapshot_get = forward_to<&adapter::snapshot_get>;
  io_.time = forward_to<&adapter::time>;
  io_.random = forward_to<&adapter::random>;
}

void adapter::enter(const std::function<void()>& step) {
  if (!status_.ok()) return;
  heap_.select();
  step();
  for (; status_.ok() && !completions_.empty(); completions_.pop_front())
    completions_.front()();
  if (status_.ok()) server_.after_step();
}

int adapter::code_of(const absl::Status& result) {
  if (result.ok()) return 0;
  status_.Update(result);
  context_.request_stop();
  return RAFT_IOERR;
}

// --- Starting

int adapter::init(raft_id id, const char* address) {
  id_ = id;
  address_ = address;
  auto opened = context_.open_datagrams(address);
  if (!opened.ok()) return code_of(opened.status());
  socket_ = *std::move(opened);
  return code_of(storage_.recover());
}

int adapter::bootstrap(const raft_configuration* members) {
  if (storage_.next_index() != 1) return RAFT_CANTBOOTSTRAP;
  raft_entry first{1, RAFT_CHANGE, {}, nullptr};
  if (const int error = raft_configuration_encode(members, &first.buf)) return error;
  const absl::Status saved = storage_.bootstrap(first);
  raft_free(first.buf.base);
  return code_of(saved);
}

int adapter::load(
    raft_term* term,
    raft_id* voted_for,
    raft_snapshot** snapshot,
    raft_index* first_index,
    raft_entry** entries,
    size_t* count) {
  const wire::Log& log = storage_.log();
  *term = storage_.vote().term();
  *voted_for = storage_.vote().candidate();
  *snapshot = log.has_snapshot() ? to_raft(log.snapshot()) : nullptr;
  *first_index = log.first_index();
  *entries = to_raft(log.entries());
  *count = log.entries_size();
  context_.sometimes(log.has_snapshot(), "a server starts from a snapshot");
  return 0;
}

int adapter::start(unsigned tick_ms, raft_io_tick_cb tick, raft_io_recv_cb receive) {
  ticks_ = context_.call_every(
      std::chrono::milliseconds{tick_ms}, [this, tick] { enter([&] { tick(&io_); }); });
  arrivals_ = context_.on_datagram(socket_, [this, receive](const atomix::datagram& arrived) {
    wire::Message message;
    if (!message.ParseFromString(arrived.bytes)) return;
    enter([&] {
      raft_message converted = to_raft(message);
      server_.before_receive(converted);
      receive(&io_, &converted);
    });
  });
  return 0;
}

// --- Clock, random numbers and network

raft_time adapter::time() {
  return context_.now() / std::chrono::milliseconds{1};
}

// libraft draws only its election timeouts. Equal ones make candidates compete.
int adapter::random(int least, int most) {
  if (context_.rarely("the shortest election timeout")) return least;
  return static_cast<int>(context_.random().between(least, most));
}

int adapter::send(raft_io_send* request, const raft_message* message, raft_io_send_cb done) {
  if (!status_.ok() || message->server_address == nullptr) return RAFT_NOCONNECTION;
  raft_message copy = *message;
  server_.before_send(copy);
  wire::Message out = to_wire(copy);
  out.set_sender(id_);
  out.set_sender_address(address_);
  if (!socket_->send(message->server_address, out.SerializeAsString()).ok()) return RAFT_TOOBIG;
  completions_.emplace_back([request, done] { done(request, 0); });
  return 0;
}

// --- Disk

int adapter::set_term(raft_term term) {
  return code_of(storage_.save_vote(term, 0));
}

int adapter::set_vote(raft_id candidate) {
  if (kind_ == variant::forgets_its_vote) return 0;
  return code_of(storage_.save_vote(storage_.vote().term(), candidate));
}

int adapter::append(
    raft_io_append* request, const raft_entry* entries, unsigned count, raft_io_append_cb done) {
  const atomix::future<void> synced = storage_.append(to_wire(std::span{entries, count}));
  const auto confirm = [request, done] {
    done(request, 0);
  };
  if (kind_ == variant::confirms_before_sync) {
    completions_.emplace_back(confirm);
    when_synced(synced, [] {});
  } else {
    when_synced(synced, confirm);
  }
  return 0;
}

int adapter::truncate(raft_index from) {
  context_.sometimes(true, "a log is truncated");
  when_synced(storage_.truncate(from), [] {});
  return 0;
}

int adapter::snapshot_put(
    unsigned trailing,
    raft_io_snapshot_put* request,
    const raft_snapshot* snapshot,
    raft_io_snapshot_put_cb done) {
  context_.sometimes(trailing == 0, "a snapshot is installed");
  when_synced(
      storage_.save_snapshot(to_wire(*snapshot), trailing), [request, done] { done(request, 0); });
  return 0;
}

int adapter::snapshot_get(raft_io_snapshot_get* request, raft_io_snapshot_get_cb done) {
  completions_.emplace_back(
      [this, request, done] { done(request, to_raft(storage_.log().snapshot()), 0); });
  return 0;
}

// A task, unlike `future::then`, ends with the program: it never sees a destroyed adapter.
void adapter::when_synced(atomix::future<void> synced, std::function<void()> step) {
  context_.spawn([this, synced, step]() -> atomix::task<> {
    const absl::Status result = co_await synced;
    if (code_of(result) == 0) enter(step);
  });
}

}  // namespace libraft_example
