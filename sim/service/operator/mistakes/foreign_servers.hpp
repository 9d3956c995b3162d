// SPDX-License-Identifier: Apache-2.0
/// \file Servers that reach the cluster and must stay outside: those of a second cluster, and those
/// whose program lacks a feature that the cluster uses.
#pragma once

#include "sim/service/operator/context/extra_server.hpp"
#include "sim/service/operator/context/standalone_client.hpp"

#include <memory>
#include <string>

namespace atomix::sim {

class foreign_servers {
 public:
  explicit foreign_servers(operator_context& context) : context_(context) {}

  /// A cluster with a far higher term has the address of one of our members in its configuration.
  /// Its client loses it halfway, and then finds only that member.
  void start_second_cluster(const fault& f);
  /// A program without a logged feature joins, or is started on a copy of a member's disk.
  void start_older_program(const fault& f);

 private:
  void found_second_cluster(const fault& f, std::size_t replica);
  void start_foreign_client(const std::string& name_of_cluster, std::size_t replica);
  void end_second_cluster(sim_time until);
  void join_with_older_program(const fault& f, const std::string& lacks);
  void start_copy_with_older_program(const fault& f, const std::string& lacks);

  operator_context& context_;
  std::unique_ptr<extra_server> second_;
  std::unique_ptr<standalone_client> client_;  // of the second cluster
  index_t committed_before_;  // our cluster's commit index then; later sessions have higher ids
  std::unique_ptr<extra_server> older_;
};

}  // namespace atomix::sim
