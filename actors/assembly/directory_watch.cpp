// SPDX-License-Identifier: Apache-2.0
#include "actors/assembly/directory_watch.hpp"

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
    std::function<void(bool is_gone)> on_change,
    std::function<void(const absl::Status& why)> on_replaced)
    : world_(std::move(world)),
      directory_(std::move(directory)),
      on_change_(std::move(on_change)),
      on_replaced_(std::move(on_replaced)),
      next_look_(system, [this] { look(); }) {
  next_look_.set(next_look_.now() + between_directory_looks);
}

void directory_watch::look() {
  struct sight {
    bool is_gone = false;
    bool is_other = false;
  };
  const auto seen = std::make_shared<sight>();
  world_.disk->run(
      disk_lane::background,
      [files = world_.files, directory = directory_, own = own_, seen] {
        const auto identity = files->open(directory + "/identity", raft::open_mode::existing);
        seen->is_gone = absl::IsNotFound(identity.status());
        const auto now = files->identify(directory);
        seen->is_other = identity.ok() && own.ok() && now.ok() && *own != *now;
      },
      [this, life = std::weak_ptr{is_alive_}, seen] {
        if (life.expired()) return;
        if (seen->is_other) return note_replacement();
        note_result(seen->is_gone);
      });
}

void directory_watch::note_replacement() {
  const std::string why = absl::StrCat(
      directory_,
      " is another data directory than at the start: was a volume mounted there? Start this "
      "member again to use it");
  world_.log(severity::error, why + ". It stops.");
  on_replaced_(absl::UnknownError(why));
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
          " is no data directory any more: it was deleted or moved. This member takes no entries "
          "until it is back, and has its data only while it runs. Unless a majority of the members "
          "is healthy, save a backup before you stop it: atomix snapshot save FILE --stale."));
}

}  // namespace atomix::actors
