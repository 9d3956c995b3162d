// SPDX-License-Identifier: Apache-2.0
// `struct raft_io` on a context: libraft's clock, random numbers, network and disk.
#pragma once

#include <atomix/context.hpp>

#include <deque>
#include <functional>

#include "heap.hpp"
#include "storage.hpp"
#include "variant.hpp"

namespace libraft_example {

// Servers exchange datagrams. After an error of the disk the adapter calls the library no more,
// and asks the program to stop.
class adapter {
 public:
  struct hooks {
    std::function<void(raft_message&)> before_receive;
    std::function<void(raft_message&)> before_send;
    std::function<void()> after_step;  // the library may have changed its state
  };

  adapter(atomix::context& c, variant kind, hooks server);

  raft_io* io() { return &io_; }
  // Runs `step`, which calls the library. All calls of the library go through here.
  void enter(const std::function<void()>& step);
  // The first error.
  const absl::Status& status() const { return status_; }

 private:
  // The functions of `raft_io`. The example does not need `close`, `recover` and `async_work`.
  int init(raft_id id, const char* address);
  int bootstrap(const raft_configuration* members);
  int load(raft_term*, raft_id*, raft_snapshot**, raft_index*, raft_entry**, size_t*);
  int start(unsigned tick_ms, raft_io_tick_cb tick, raft_io_recv_cb receive);
  int set_term(raft_term term);
  int set_vote(raft_id candidate);
  int send(raft_io_send* request, const raft_message* message, raft_io_send_cb done);
  int append(raft_io_append* request, const raft_entry*, unsigned count, raft_io_append_cb done);
  int truncate(raft_index from);
  int snapshot_put(unsigned, raft_io_snapshot_put*, const raft_snapshot*, raft_io_snapshot_put_cb);
  int snapshot_get(raft_io_snapshot_get* request, raft_io_snapshot_get_cb done);
  raft_time time();
  int random(int least, int most);

  int code_of(const absl::Status& result);
  void when_synced(atomix::future<void> synced, std::function<void()> step);

  atomix::context& context_;
  variant kind_;
  hooks server_;
  heap heap_;
  storage storage_;
  raft_io io_{};
  raft_id id_ = 0;
  std::string address_;
  absl::Status status_;
  std::deque<std::function<void()>> completions_;  // libraft must get them after its call returns
  std::shared_ptr<atomix::datagram_socket> socket_;
  atomix::callback_handle ticks_;
  atomix::callback_handle arrivals_;
};

}  // namespace libraft_example
