// SPDX-License-Identifier: Apache-2.0
#include "actors/assembly/directory_watch.hpp"

#include "raft/storage/file_system.hpp"

#include <absl/strings/str_cat.h>

#include <chrono>
#include <utility>

namespace atomix::actors {
namespace {

constexpr std::chrono::seconds between_directory_looks{2};

}  // namespace

directory_watch::directory_watch(
    caf::actor_system& system,
    world world,
    std::string directory,
    std::function<void(bool is_gone)> on_change)
    : world_(std::move(world)),
      directory_(std::move(directory)),
      on_change_(std::move(on_change)),
      next_look_(system, [this] { look(); }) {
  next_look_.set(next_look_.now() + between_directory_looks);
}

void directory_watch::look() {
  const auto is_gone = std::make_shared<bool>(false);
  world_.disk->run(
      disk_lane::background,
      [files = world_.files, path = directory_ + "/identity", is_gone] {
        *is_gone = absl::IsNotFound(files->open(path, raft::open_mode::existing).status());
      },
      [this, life = std::weak_ptr{is_alive_}, is_gone] {
        if (!life.expired()) note_result(*is_gone);
      });
}

void directory_watch::note_result(bool is_gone) {
  next_look_.set(next_look_.now() + between_directory_looks);
  if (std::exchange(is_gone_, is_gone) == is_gone) return;
  on_change_(is_gone);
  if (!is_gone) return;
  world_.log(
      severity::error,
      absl::StrCat(
          directory_,
          " is no data directory any more: it was deleted or moved. This member would not have its "
          "data after a restart. Before you stop it, create an empty directory there and save a "
          "backup: atomix snapshot save FILE."));
}

}  // namespace atomix::actors
