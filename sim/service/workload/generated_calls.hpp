// SPDX-License-Identifier: Apache-2.0
/// \file A client program whose calls are drawn by generators. It connects them to the workload.
#pragma once

#include "sim/service/resources/call_wrapper.hpp"
#include "sim/service/resources/resource_type.hpp"
#include "sim/service/workload/workload.hpp"

#include <functional>
#include <memory>
#include <string>
#include <vector>

namespace atomix::sim {

class generated_calls : public program, private calling_client {
 public:
  explicit generated_calls(program_parts p);

  void bind(const std::shared_ptr<invoker>& session) override;
  void unbind() override;
  void go_on_in_next_session() override;

 protected:
  using uses_of_resources = std::vector<std::unique_ptr<call_generator>>;
  void use(
      const resource_type& type,
      const std::string& resource,
      repertoire calls,
      client_holdings& holdings);
  [[nodiscard]] const uses_of_resources& uses() const { return uses_; }
  [[nodiscard]] calling_client& as_caller() { return *this; }
  [[nodiscard]] std::shared_ptr<invoker> session() const { return bound_to_.lock(); }
  [[nodiscard]] call_wrapper& wrapper() override { return wrapper_; }

  bool let_go() override;
  void read_outcome() override;
  bool sees_deadline_passed() override;
  void session_changed(session_state state) override;
  void session_left() override;
  void check_farewell() override;
  [[nodiscard]] bool still_waits() const override { return under_way(); }

 private:
  // The interface for the generators.
  void call_began() override { ++open_; }
  void call_ended(const absl::Status& how) override;
  void after(sim_duration delay, std::function<void()> then) override;
  [[nodiscard]] sim_time present_time() override { return at().now(); }
  void report(const std::string& check, const std::string& sentence) override;
  [[nodiscard]] bool is_connected() const override { return connected(); }
  [[nodiscard]] bool is_leaving() const override { return leaving(); }
  [[nodiscard]] bool is_without_session() const override;
  [[nodiscard]] bool is_stalled() override { return at().is_stalled(parts().process); }

  call_wrapper wrapper_;
  uses_of_resources uses_;
  std::weak_ptr<invoker> bound_to_;
  std::shared_ptr<grant_deadline> deadline_;  // null unless the event loop has an open session
  bool has_called_late_ = false;              // a call was made after this session's deadline
  std::size_t open_ = 0;                      // number of calls in progress
  std::size_t looked_ = 0;                    // number of resources whose final read is done
};

}  // namespace atomix::sim
