// SPDX-License-Identifier: Apache-2.0
#include "sim/nodes/watched_files.hpp"

#include <utility>

namespace atomix::sim {
namespace {

template <class Call>
auto watched_call(const file_watcher& watcher, bool is_sync, Call call) -> decltype(call()) {
  if (!watcher.is_alive()) return absl::AbortedError("The process has ended.");
  auto result = call();
  watcher.on_call(is_sync);
  return result;
}

class watched_file final : public raft::file {
 public:
  watched_file(std::unique_ptr<raft::file> inner, std::shared_ptr<const file_watcher> watcher)
      : inner_(std::move(inner)), watcher_(std::move(watcher)) {}

  absl::Status write(std::uint64_t offset, std::string_view data) override {
    return watched_call(*watcher_, false, [&] { return inner_->write(offset, data); });
  }
  absl::StatusOr<std::string> read(std::uint64_t offset, std::size_t size) override {
    return watched_call(*watcher_, false, [&] { return inner_->read(offset, size); });
  }
  absl::Status sync() override {
    return watched_call(*watcher_, true, [&] { return inner_->sync(); });
  }
  absl::Status truncate(std::uint64_t size) override {
    return watched_call(*watcher_, false, [&] { return inner_->truncate(size); });
  }
  absl::StatusOr<std::uint64_t> size() override {
    return watched_call(*watcher_, false, [&] { return inner_->size(); });
  }

 private:
  std::unique_ptr<raft::file> inner_;
  std::shared_ptr<const file_watcher> watcher_;
};

class watched_file_system final : public raft::file_system {
 public:
  watched_file_system(raft::file_system& inner, file_watcher watcher)
      : inner_(inner), watcher_(std::make_shared<const file_watcher>(std::move(watcher))) {}

  absl::StatusOr<std::unique_ptr<raft::file>> open(
      const std::string& path, raft::open_mode mode) override {
    auto opened = watched_call(*watcher_, false, [&] { return inner_.open(path, mode); });
    if (!opened.ok()) return opened;
    return std::make_unique<watched_file>(*std::move(opened), watcher_);
  }
  absl::Status rename(const std::string& from, const std::string& to) override {
    return watched_call(*watcher_, false, [&] { return inner_.rename(from, to); });
  }
  absl::Status remove(const std::string& path) override {
    return watched_call(*watcher_, false, [&] { return inner_.remove(path); });
  }
  absl::StatusOr<std::vector<std::string>> list(const std::string& directory) override {
    return watched_call(*watcher_, false, [&] { return inner_.list(directory); });
  }
  absl::Status make_directory(const std::string& directory) override {
    return watched_call(*watcher_, false, [&] { return inner_.make_directory(directory); });
  }
  absl::Status sync_directory(const std::string& directory) override {
    return watched_call(*watcher_, true, [&] { return inner_.sync_directory(directory); });
  }
  std::optional<raft::disk_space> space(const std::string& directory) override {
    return inner_.space(directory);
  }
  absl::StatusOr<std::unique_ptr<raft::directory_lock>> lock(
      const std::string& directory) override {
    return watched_call(*watcher_, false, [&] { return inner_.lock(directory); });
  }

 private:
  raft::file_system& inner_;
  std::shared_ptr<const file_watcher> watcher_;
};

}  // namespace

std::unique_ptr<raft::file_system> watch_files(raft::file_system& files, file_watcher watcher) {
  return std::make_unique<watched_file_system>(files, std::move(watcher));
}

}  // namespace atomix::sim
