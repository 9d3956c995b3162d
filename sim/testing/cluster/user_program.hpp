// SPDX-License-Identifier: Apache-2.0
/// \file A client program of the user's as a program of the workload.
#pragma once

#include "sim/run/calls/call_book.hpp"
#include "sim/service/workload/workload.hpp"
#include "sim/testing/cluster/program_client.hpp"
#include "sim/testing/experiment.hpp"

#include <exception>
#include <memory>
#include <string>
#include <string_view>

namespace atomix::testing {

/// The references that the constructor takes must outlive this object.
class user_program final : public sim::program {
 public:
  user_program(
      sim::program_parts given,
      const experiment::named_program& what,
      const experiment::last_look& look,
      sim::call_book& book,
      sim::node_observer& test);

  void bind(const std::shared_ptr<invoker>& session) override;
  void unbind() override;
  [[nodiscard]] std::string_view name() const override { return what_.name; }

 protected:
  void operate() override;
  void read_outcome() override;

 private:
  void ended(const std::exception_ptr& failure);
  void looked(const std::exception_ptr& failure);
  void tell_exception(const std::exception_ptr& failure);

  const experiment::named_program& what_;
  const experiment::last_look& look_;
  program_client client_;
  task<> running_;
  task<absl::Status> looking_;
  // Lets late callbacks see that this object is gone.
  std::shared_ptr<bool> alive_ = std::make_shared<bool>(true);
};

}  // namespace atomix::testing
