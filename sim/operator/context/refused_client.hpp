// SPDX-License-Identifier: Apache-2.0
/// \file A client that the servers may refuse. It has a process of its own on the operator's host,
/// so that refusals of the operator's other requests stay violations.
#pragma once

#include "actors/session/session.hpp"
#include "sim/operator/context/operator_context.hpp"
#include "sim/operator/context/response_filter.hpp"

#include <memory>

namespace atomix::sim {

class refused_client {
 public:
  refused_client(operator_context& context, const actors::session_options& options)
      : process_(context.world, operator_name, local_clock{}),
        port_(context.network.attach(context.host(), process_.id())) {
    context.network.expect_refusals(process_.id());
    actors::world where;
    where.network = &filter_;
    where.seed = context.world.chance_of_life(process_.id(), "client").next();
    session_ = actors::start_session(process_.system(), where, options);
  }
  refused_client(const refused_client&) = delete;
  refused_client& operator=(const refused_client&) = delete;
  ~refused_client() {
    port_->detach_now(true);
    process_.kill();
  }

  [[nodiscard]] const actors::session& session() const { return *session_; }
  /// For handles.
  [[nodiscard]] const std::shared_ptr<actors::session>& shared_session() const { return session_; }
  [[nodiscard]] response_filter& filter() { return filter_; }

 private:
  process process_;
  std::unique_ptr<endpoint> port_;
  response_filter filter_{*port_};
  std::shared_ptr<actors::session> session_;
};

}  // namespace atomix::sim
