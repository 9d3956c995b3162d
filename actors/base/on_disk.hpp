// SPDX-License-Identifier: Apache-2.0
/// \file Blocking work whose result is a message.
#pragma once

#include "actors/base/world.hpp"

#include <caf/send.hpp>

#include <memory>
#include <optional>
#include <type_traits>
#include <utility>

namespace atomix::actors {

/// Runs `work` after all earlier work of its lane, and sends what it returns to `to`.
template <class Actor, class Work>
void on_disk(disk_worker& disk, disk_lane lane, Actor to, Work work) {
  struct job {
    Work work;
    std::optional<std::invoke_result_t<Work&>> result = {};
  };
  const auto shared = std::make_shared<job>(job{std::move(work)});
  disk.run(
      lane,
      [shared] { shared->result.emplace(shared->work()); },
      [shared, to = std::move(to)] { caf::anon_send(to, std::move(*shared->result)); });
}

}  // namespace atomix::actors
