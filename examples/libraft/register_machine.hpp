// SPDX-License-Identifier: Apache-2.0
// `struct raft_fsm` for a register. Reads go through the log, as writes do.
#pragma once

#include <absl/strings/str_cat.h>
#include <atomix/context.hpp>

#include "convert.hpp"

namespace libraft_example {

class register_machine {
 public:
  explicit register_machine(atomix::context& c) : context_(c) {}

  raft_fsm* fsm() { return &fsm_; }
  std::int64_t value() const { return state_.value(); }

 private:
  static register_machine& of(raft_fsm* fsm) { return *static_cast<register_machine*>(fsm->data); }

  static int apply(raft_fsm* fsm, const raft_buffer* command, void** result) {
    wire::Message message;
    if (!message.ParseFromString(to_wire(*command))) return RAFT_MALFORMED;
    wire::Register& state = of(fsm).state_;
    if (message.call().is_write()) state.set_value(message.call().value());
    state.set_commands(state.commands() + 1);
    of(fsm).context_.log(absl::StrCat("command ", state.commands(), " leaves ", state.value()));
    *result = nullptr;
    return 0;
  }

  static int snapshot(raft_fsm* fsm, raft_buffer** buffers, unsigned* count) {
    *buffers = raft_copy(to_raft(of(fsm).state_.SerializeAsString()));
    *count = 1;
    return 0;
  }

  static int restore(raft_fsm* fsm, raft_buffer* buffer) {
    if (!of(fsm).state_.ParseFromString(to_wire(*buffer))) return RAFT_MALFORMED;
    raft_free(buffer->base);
    return 0;
  }

  atomix::context& context_;
  wire::Register state_;
  raft_fsm fsm_{1, this, apply, snapshot, restore, nullptr, nullptr};
};

}  // namespace libraft_example
