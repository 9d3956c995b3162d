// SPDX-License-Identifier: Apache-2.0
/// \file Calls the optional hooks of a machine, and records what they throw.
/// Internal: installed only because other headers need it.
#pragma once

#include "resources/host/machine_contexts.hpp"
#include "resources/host/time_of_day.hpp"
#include "resources/host/versioned_machine.hpp"
#include "resources/machine/revocation.hpp"

#include <cstdint>
#include <stdexcept>
#include <string_view>

namespace atomix::resources {

/// The hooks of the class that holds the state, at one entry of the log.
template <class M>
class machine_hooks {
 public:
  machine_hooks(versioned_machine<M>& machine, run_context& context)
      : machine_(&machine), context_(&context) {}

  void fire(timer_key key) const {
    call("on_timer", [&]<class Running>(Running& machine) {
      if constexpr (hears_timers<Running>) {
        machine.on_timer(*context_, key);
      } else {
        throw std::logic_error("the machine has set a timer, and lacks on_timer()");
      }
    });
  }
  void close(session_id session) const {
    call("on_session_closed", [&]<class Running>(Running& machine) {
      if constexpr (hears_closings<Running>) machine.on_session_closed(*context_, session);
    });
  }
  void revoke(session_id session) const {
    call("on_revoked", [&]<class Running>(Running& machine) {
      if constexpr (hears_revocations<Running>) machine.on_revoked(*context_, session);
    });
  }
  void restore() const {
    call("on_cluster_restored", [&]<class Running>(Running& machine) {
      if constexpr (hears_restores<Running>) machine.on_cluster_restored(*context_);
    });
  }
  void tell_time_of_day(std::uint64_t ms) const {
    call("on_time_of_day", [&]<class Running>(Running& machine) {
      if constexpr (awaits_time_of_day<Running>) machine.on_time_of_day(*context_, ms);
    });
  }
  void settle() const {
    call("settle", [&]<class Running>(Running& machine) {
      if constexpr (settles<Running>) machine.settle(*context_);
    });
  }
  void end() const {
    call("on_deleted", [&]<class Running>(Running& machine) {
      if constexpr (hears_deletion<Running>) machine.on_deleted(*context_);
    });
  }

 private:
  template <class Hook>
  void call(std::string_view name, const Hook& hook) const {
    try {
      machine_->visit(hook);
    } catch (...) {
      context_->record_exception(M::type_name, name);
    }
  }

  versioned_machine<M>* machine_;
  run_context* context_;
};

}  // namespace atomix::resources
