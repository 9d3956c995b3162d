// SPDX-License-Identifier: Apache-2.0
#include "actors/program/context.hpp"

namespace atomix {
namespace {

task<> run_function(std::function<task<>()> work) {  // NOLINT(performance-unnecessary-value-param)
  co_await work();
}

absl::Status read_all(raft::file_system& files, const std::string& path, std::string& into) {
  const auto file = files.open(path, raft::open_mode::existing);
  if (!file.ok()) return file.status();
  const auto size = (*file)->size();
  if (!size.ok()) return size.status();
  auto content = (*file)->read(0, *size);
  if (!content.ok()) return content.status();
  into = *std::move(content);
  return absl::OkStatus();
}

absl::Status replace_durably(
    raft::file_system& files, const std::string& path, std::string_view content) {
  const std::string draft = path + ".new";
  files.remove(draft).IgnoreError();  // a crash may have left it
  const auto file = files.open(draft, raft::open_mode::create);
  if (!file.ok()) return file.status();
  if (auto s = (*file)->write(0, content); !s.ok()) return s;
  if (auto s = (*file)->sync(); !s.ok()) return s;
  if (auto s = files.rename(draft, path); !s.ok()) return s;
  return files.sync_directory(path.substr(0, path.rfind('/')));
}

}  // namespace

future<void> context::after(std::chrono::nanoseconds duration) {
  const promise<void> passed;
  const auto forget = at_timeout(duration, [this, passed, was_stopping = stopping()] {
    const bool is_early = stopping() != was_stopping;
    passed.set(is_early ? absl::CancelledError("a stop was requested") : absl::OkStatus());
  });
  passed.get_future().then([forget](const absl::Status&) { forget(); });  // it may be cancelled
  return passed.get_future();
}

task<> context::sleep(std::chrono::nanoseconds duration) {
  (co_await after(duration)).IgnoreError();
}

future<void> context::spawn(std::function<task<>()> work) {
  return spawn(run_function(std::move(work)));
}

future<std::string> context::read_file(const std::string& file) {
  const auto content = std::make_shared<std::string>();
  const auto read = [content, path = directory() + "/" + file](raft::file_system& files) {
    return read_all(files, path, *content);
  };
  return transform<std::string>(
      with_files(read), [content](const absl::Status& how) -> absl::StatusOr<std::string> {
        if (!how.ok()) return how;
        return std::move(*content);
      });
}

future<void> context::write_file(const std::string& file, std::string content) {
  return with_files(
      [path = directory() + "/" + file, content = std::move(content)](raft::file_system& files) {
        return replace_durably(files, path, content);
      });
}

}  // namespace atomix
