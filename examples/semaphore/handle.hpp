// SPDX-License-Identifier: Apache-2.0
// What clients call: `client.get<semaphore::handle>("pool")`. It works with every release.
#pragma once

#include <atomix/handle.hpp>
#include <atomix/reply.hpp>

#include <cstdint>
#include <functional>
#include <memory>
#include <string>
#include <utility>

#include "machine_1.hpp"

namespace semaphore {

class handle : public atomix::handle {
 public:
  handle(std::shared_ptr<atomix::invoker> session, std::string name)
      : atomix::handle(std::move(session), std::move(name), machine::type_name) {}

  atomix::future<std::uint64_t> acquire(const std::string& job, std::uint64_t lease_ms = 0) const {
    proto::Acquire op;
    op.set_job(job);
    op.set_lease_ms(lease_ms);
    return command<machine>(op, reading(&proto::Permit::token));
  }
  atomix::future<proto::Usage> usage(const std::string& job) const {
    proto::GetUsage op;
    op.set_job(job);
    return query<machine>(op, {}, parse_reply<proto::Usage>);
  }
  atomix::subscription on_freed(const std::function<void(std::uint64_t token)>& listener) const {
    const auto on_event = [listener](atomix::index_t, std::string_view bytes) {
      if (const auto e = decode_as<machine::events, proto::Freed>(bytes)) listener(e->token());
    };
    return subscribe({encode_listener<proto::Listen>, encode_listener<proto::Unlisten>}, on_event);
  }

  atomix::future<void> release(std::uint64_t token) const {
    proto::Release op;
    op.set_token(token);
    return command<machine>(op, no_reply);
  }
  /// Since version 1.
  atomix::future<void> resize(std::uint64_t permits) const {
    proto::Resize op;
    op.set_permits(permits);
    return command<machine_1>(op, no_reply);
  }

 private:
  template <class Operation>
  static std::string encode_listener(atomix::listener_id listener) {
    Operation op;
    op.set_listener(listener.value());
    return encode_op<machine::commands>(op);
  }
};

}  // namespace semaphore
