// SPDX-License-Identifier: Apache-2.0
#include "sim/world/nodes/watched_files.hpp"

#include "raft/base/visible_text.hpp"

#include <absl/strings/str_cat.h>

#include <type_traits>
#include <utility>

namespace atomix::sim {
namespace {

using effect = file_call::effect;

template <class Call>
auto watched_call(const file_watcher& watcher, file_call what, Call call) -> decltype(call()) {
  if (!watcher.is_alive()) return absl::AbortedError("The process has ended.");
  auto result = call();
  if constexpr (std::is_same_v<decltype(result), absl::Status>) {
    what.result = result;
  } else {
    what.result = result.status();
  }
  watcher.on_call(what);
  return result;
}

class watched_file final : public raft::file {
 public:
  watched_file(
      std::unique_ptr<raft::file> inner,
      std::string path,
      std::shared_ptr<const file_watcher> watcher)
      : inner_(std::move(inner)), path_(std::move(path)), watcher_(std::move(watcher)) {}

  absl::Status write(std::uint64_t offset, std::string_view data) override {
    return watched_call(
        *watcher_, {"write", effect::data, path_, nullptr, data.size(), offset}, [&] {
          return inner_->write(offset, data);
        });
  }
  absl::StatusOr<std::string> read(std::uint64_t offset, std::size_t size) override {
    return watched_call(*watcher_, {"read", effect::none, path_, nullptr, size, offset}, [&] {
      return inner_->read(offset, size);
    });
  }
  absl::Status sync() override {
    return watched_call(*watcher_, {"sync", effect::sync, path_}, [&] { return inner_->sync(); });
  }
  absl::Status truncate(std::uint64_t size) override {
    return watched_call(*watcher_, {"truncate", effect::data, path_, nullptr, size}, [&] {
      return inner_->truncate(size);
    });
  }
  absl::StatusOr<std::uint64_t> size() override {
    return watched_call(
        *watcher_, {"ask the size of", effect::none, path_}, [&] { return inner_->size(); });
  }

 private:
  std::unique_ptr<raft::file> inner_;
  std::string path_;
  std::shared_ptr<const file_watcher> watcher_;
};

class watched_file_system final : public raft::file_system {
 public:
  watched_file_system(raft::file_system& inner, file_watcher watcher)
      : inner_(inner), watcher_(std::make_shared<const file_watcher>(std::move(watcher))) {}

  absl::StatusOr<std::unique_ptr<raft::file>> open(
      const std::string& path, raft::open_mode mode) override {
    const bool creates = mode == raft::open_mode::create;
    auto opened = watched_call(
        *watcher_, {creates ? "create" : "open", creates ? effect::name : effect::none, path}, [&] {
          return inner_.open(path, mode);
        });
    if (!opened.ok()) return opened;
    return std::make_unique<watched_file>(*std::move(opened), path, watcher_);
  }
  absl::Status rename(const std::string& from, const std::string& to) override {
    return watched_call(
        *watcher_, {"rename", effect::name, from, &to}, [&] { return inner_.rename(from, to); });
  }
  absl::Status remove(const std::string& path) override {
    return watched_call(
        *watcher_, {"remove", effect::name, path}, [&] { return inner_.remove(path); });
  }
  absl::Status link(const std::string& existing, const std::string& added) override {
    return watched_call(*watcher_, {"link", effect::name, existing, &added}, [&] {
      return inner_.link(existing, added);
    });
  }
  absl::Status remove_directory(const std::string& directory) override {
    return watched_call(*watcher_, {"remove the directory", effect::name, directory}, [&] {
      return inner_.remove_directory(directory);
    });
  }
  absl::StatusOr<std::vector<std::string>> list(const std::string& directory) override {
    return watched_call(
        *watcher_, {"list", effect::none, directory}, [&] { return inner_.list(directory); });
  }
  absl::Status make_directory(const std::string& directory) override {
    return watched_call(*watcher_, {"make the directory", effect::name, directory}, [&] {
      return inner_.make_directory(directory);
    });
  }
  absl::Status sync_directory(const std::string& directory) override {
    return watched_call(*watcher_, {"sync the directory", effect::sync, directory}, [&] {
      return inner_.sync_directory(directory);
    });
  }
  std::optional<raft::disk_space> space(const std::string& directory) override {
    return inner_.space(directory);
  }
  absl::StatusOr<raft::file_id> identify(const std::string& path) override {
    return inner_.identify(path);
  }
  absl::StatusOr<std::unique_ptr<raft::directory_lock>> lock(
      const std::string& directory) override {
    return watched_call(
        *watcher_, {"lock", effect::none, directory}, [&] { return inner_.lock(directory); });
  }

 private:
  raft::file_system& inner_;
  std::shared_ptr<const file_watcher> watcher_;
};

}  // namespace

std::string file_call::words() const {
  std::string text = absl::StrCat(verb, " ", path, to == nullptr ? "" : " to " + *to);
  if (bytes) absl::StrAppend(&text, ", ", *bytes, " bytes");
  if (offset) absl::StrAppend(&text, " at ", *offset);
  if (!result.ok()) absl::StrAppend(&text, ": ", absl::StatusCodeToString(result.code()));
  return visible(text);
}

std::unique_ptr<raft::file_system> watch_files(raft::file_system& files, file_watcher watcher) {
  return std::make_unique<watched_file_system>(files, std::move(watcher));
}

}  // namespace atomix::sim
