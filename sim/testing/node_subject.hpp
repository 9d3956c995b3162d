// SPDX-License-Identifier: Apache-2.0
/// \file One run of a user's experiment: its nodes and processes, their claims, and their calls.
#pragma once

#include "sim/run/calls/call_book.hpp"
#include "sim/run/system_under_test.hpp"
#include "sim/testing/calls/call_verdict.hpp"
#include "sim/testing/experiment.hpp"
#include "sim/testing/result.hpp"

#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace atomix::testing {

class node_subject : public virtual sim::system_under_test {
 public:
  /// The run adds its statistics to `sums`.
  node_subject(experiment what, sim::findings& f, std::shared_ptr<tally> sums);

  [[nodiscard]] std::vector<sim::process_program> processes() const override;
  void on_log(const std::string& host_name, const std::string& line) override;
  observed begin_call(
      const std::string& host_name,
      std::string_view object,
      const std::string& f,
      const checker::value& argument) override;
  void on_sometimes(std::string_view claim, bool holds) override;
  void on_warning(const std::string& sentence) override;
  void on_doubt(const std::string& sentence) override;
  void on_end_of_guest(const sim::guest_totals& more) override;
  void judge() override;
  [[nodiscard]] std::string doubt() const override {
    return early_doubt_.empty() ? doubt_ : early_doubt_;
  }
  [[nodiscard]] sim::own_calls own_history() override { return verdict().history; }
  [[nodiscard]] sim::message_describer message_words() const override {
    return experiment_.message_words();
  }

 protected:
  [[nodiscard]] const experiment& tested() const { return experiment_; }
  [[nodiscard]] sim::findings& found() const { return found_; }
  [[nodiscard]] sim::call_book& calls() { return calls_; }
  [[nodiscard]] tally& sums() { return *sums_; }
  void find_sessions_by(session_finder finder) { sessions_ = std::move(finder); }

 private:
  const call_verdict& verdict();
  void count_calls_of_nodes();
  void doubt_long_silence();
  void count_checked_calls();

  experiment experiment_;
  sim::findings& found_;
  sim::call_book calls_;
  session_finder sessions_;  // empty without a cluster, and until the run is judged
  std::shared_ptr<tally> sums_;
  std::vector<std::size_t> of_nodes_;  // positions of the calls of nodes and processes
  // The calls, from the end of the run until its verdict.
  std::optional<std::vector<sim::call_bar>> ended_;
  std::optional<call_verdict> verdict_;
  history_end end_ = history_end::whole;
  std::string doubt_;
  std::string early_doubt_;  // it has ended the run, and so is the cause of any other
};

}  // namespace atomix::testing
