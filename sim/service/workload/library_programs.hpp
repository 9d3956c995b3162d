// SPDX-License-Identifier: Apache-2.0
/// \file Programs for what the client library builds on top of the resources: leaders and shards,
/// calls that are given up, leases that renew themselves, and schedules.
#pragma once

#include "sim/service/resources/call_generator.hpp"
#include "sim/service/workload/workload.hpp"

#include <array>
#include <memory>
#include <span>
#include <string>
#include <string_view>
#include <utility>

namespace atomix::sim {

/// A program that does nothing until its first planned call.
class library_program : public program {
 public:
  library_program(program_parts p, client_holdings& holdings)
      : program(std::move(p)), holdings_(holdings) {}

  void bind(const std::shared_ptr<invoker>& session) override { session_ = session; }
  void unbind() override { session_.reset(); }

 protected:
  [[nodiscard]] const std::shared_ptr<invoker>& session() const { return session_; }
  [[nodiscard]] client_holdings& holdings() const { return holdings_; }
  /// Ends an operation that waits for no call.
  void finish_at_once(const absl::Status& how = absl::OkStatus()) { finished(how); }
  /// Ends the operation with this call.
  template <class T>
  void finish_with(const future<T>& call) {
    call.then([this](const result_t<T>& result) { finished(status_of(result)); });
  }
  void after(sim_duration delay, action then) {
    at().after(delay, parts().process, std::move(then));
  }
  void report(const char* check, std::string sentence) {
    parts().found.add(check, std::move(sentence), parts().client);
  }

 private:
  client_holdings& holdings_;
  std::shared_ptr<invoker> session_;
};

[[nodiscard]] std::unique_ptr<program> make_leading_program(
    program_parts parts, client_holdings& holdings);
[[nodiscard]] std::unique_ptr<program> make_giving_up_program(
    program_parts parts, client_holdings& holdings);
[[nodiscard]] std::unique_ptr<program> make_lease_program(
    program_parts parts, client_holdings& holdings);
[[nodiscard]] std::unique_ptr<program> make_schedule_program(
    program_parts parts, client_holdings& holdings);

struct library_entry {
  std::string_view name;
  std::unique_ptr<program> (*make)(program_parts, client_holdings&);
};

[[nodiscard]] inline std::span<const library_entry> library_programs() {
  static constexpr std::array<library_entry, 4> all{
      {{"leading", make_leading_program},
       {"giving-up", make_giving_up_program},
       {"leases", make_lease_program},
       {"schedules", make_schedule_program}}};
  return all;
}

}  // namespace atomix::sim
