// SPDX-License-Identifier: Apache-2.0
/// \file Notices that the data directory was deleted or unmounted. Open files go on working, so
/// nothing else does until the next restart.
#pragma once

#include "actors/base/timer.hpp"
#include "actors/base/world.hpp"

#include <functional>
#include <memory>
#include <string>

namespace atomix::actors {

/// Lives on the actors' thread.
class directory_watch {
 public:
  /// `on_change` is called when the directory disappears, and when it is back.
  directory_watch(
      caf::actor_system& system,
      world world,
      std::string directory,
      std::function<void(bool is_gone)> on_change);

 private:
  void look();
  void note_result(bool is_gone);

  world world_;
  std::string directory_;
  std::function<void(bool)> on_change_;
  bool is_gone_ = false;
  std::shared_ptr<bool> is_alive_ = std::make_shared<bool>(true);
  timer next_look_;
};

}  // namespace atomix::actors
