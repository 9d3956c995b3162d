// SPDX-License-Identifier: Apache-2.0
#include "actors/rules/refused_command.hpp"

#include "resources/session.pb.h"

namespace atomix::actors {
namespace {

constexpr std::string_view refusal_mark = "[refused: ";

}  // namespace

void refuse_command(log::Command& command, const std::string& reason) {
  command.set_type(std::string(refusal_mark) + reason + "]");
  command.set_resource(command.type());
}

bool is_refused_type(std::string_view type) {
  // Versions before 0.3.0 wrote the second form.
  return type.starts_with(refusal_mark)
         || type.ends_with(", which can be used once all members run the present version");
}

std::string plain_error(std::string error) {
  constexpr std::string_view before = "unknown resource type '[refused: ";
  const std::size_t end = error.starts_with(before) ? error.rfind(']') : std::string::npos;
  if (end == std::string::npos) return error;
  return error.substr(before.size(), end - before.size());
}

}  // namespace atomix::actors
