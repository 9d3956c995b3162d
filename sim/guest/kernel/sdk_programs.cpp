// SPDX-License-Identifier: Apache-2.0
#include "sim/guest/kernel/sdk_programs.hpp"

#include "sim/guest/files/memory_file.hpp"

#include <memory>
#include <optional>
#include <span>
#include <string>
#include <vector>

namespace atomix::guest {

namespace {

constexpr unsigned char bytes_of_sdk_library[] = {
#include <guest_sdk_library.inc>
};
constexpr unsigned char bytes_of_stop_faults[] = {
#include <guest_stop_faults.inc>
};

class sdk_programs final : public volume {
 public:
  explicit sdk_programs(const node_state& node) : node_(node) {}

  std::optional<file_status> status(const std::string& path) override {
    const thread* const caller = node_.serving;
    const bool is_static =
        caller != nullptr && caller->owner->memory != nullptr && !caller->owner->memory->has_loader;
    if (path == path_of_sdk_library && is_static) return std::nullopt;
    return status_of_program(path);
  }
  std::string link_target(const std::string& /*path*/) override { throw call_error{EINVAL}; }
  std::vector<std::string> list(const std::string& /*directory*/) override { return {}; }
  std::shared_ptr<open_file> open(const std::string& path, int flags) override {
    const auto content = std::make_shared<memory_file::content>(0);
    const std::span bytes = bytes_at(path);
    content->bytes.write(0, {reinterpret_cast<const char*>(bytes.data()), bytes.size()});
    content->status = status_of_program(path);
    return std::make_shared<memory_file>(content, path, flags);
  }

 private:
  static std::span<const unsigned char> bytes_at(const std::string& path) {
    if (path == path_of_sdk_library) return bytes_of_sdk_library;
    return bytes_of_stop_faults;
  }
  static file_status status_of_program(const std::string& path) {
    return {
        .mode = S_IFREG | 0555,
        .device = host_device,
        .number = number_of_path(path),
        .size = std::ssize(bytes_at(path)),
        .owner = owned_by_root};
  }

  const node_state& node_;
};

}  // namespace

void mount_sdk_programs(node_state& node) {
  const auto programs = std::make_shared<sdk_programs>(node);
  for (const char* path : {path_of_sdk_library, path_of_stop_faults})
    node.tree.mount(path, programs);
}

}  // namespace atomix::guest
