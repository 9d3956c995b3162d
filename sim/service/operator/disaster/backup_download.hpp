// SPDX-License-Identifier: Apache-2.0
/// \file Saves a snapshot from a member, as a client does.
#pragma once

#include "actors/base/member_question.hpp"
#include "sim/service/operator/context/operator_context.hpp"

#include "net/wire.pb.h"

#include <memory>
#include <string>

namespace atomix::sim {

inline constexpr const char* backup_path = "/backups/saved";

class backup_download {
 public:
  /// Asks for all that is committed now. Faults may end the download, or keep it waiting.
  backup_download(operator_context& context, std::size_t replica);

  /// A disk with the intact file at `backup_path`; null until there is one.
  [[nodiscard]] disk* media() const { return media_.get(); }

 private:
  void ask();
  void take(const wire::SnapshotPart& part);
  void finish();

  operator_context& context_;
  std::string member_;
  wire::SnapshotRequest request_;
  std::string bytes_;
  std::unique_ptr<disk> media_;
  actors::member_connection connection_;
};

}  // namespace atomix::sim
