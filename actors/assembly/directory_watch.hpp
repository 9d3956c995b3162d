// SPDX-License-Identifier: Apache-2.0
/// \file Notices that the data directory was deleted, unmounted or replaced. The log refuses
/// writes by itself then; this tells the operator, also on an idle member.
#pragma once

#include "actors/base/timer.hpp"
#include "actors/base/world.hpp"

#include "raft/storage/file_system.hpp"

#include <absl/status/status.h>
#include <absl/status/statusor.h>

#include <functional>
#include <memory>
#include <string>

namespace atomix::actors {

/// Lives on the actors' thread.
class directory_watch {
 public:
  /// `on_change` is called when the directory disappears, and when it is back. `on_replaced` is
  /// called if another data directory has its path. The member must then stop, because it would
  /// write and remove files there.
  directory_watch(
      caf::actor_system& system,
      world world,
      std::string directory,
      std::function<void(bool is_gone)> on_change,
      std::function<void(const absl::Status& why)> on_replaced);

 private:
  void look();
  void note_result(bool is_gone);
  void note_replacement();

  world world_;
  std::string directory_;
  absl::StatusOr<raft::file_id> own_ = world_.files->identify(directory_);
  std::function<void(bool)> on_change_;
  std::function<void(const absl::Status&)> on_replaced_;
  bool is_gone_ = false;
  std::shared_ptr<bool> is_alive_ = std::make_shared<bool>(true);
  timer next_look_;
};

}  // namespace atomix::actors
