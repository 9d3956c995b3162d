# The report of a run: a library of its own, without CAF, so that whatever has a record can write one.
set(scripts
    base.js
    words.js
    record.js
    story.js
    view.js
    draw.js
    draw_lanes.js
    draw_messages.js
    overview.js
    load.js
    selection.js
    panel.js
    trace.js
    search.js
    pointer.js
    panes.js
    address.js
    summary.js
    timeline.js)
list(TRANSFORM scripts PREPEND page/ OUTPUT_VARIABLE script_files)
list(JOIN scripts "," script_names)
set(page_code "${CMAKE_CURRENT_BINARY_DIR}/page.cpp")
add_custom_command(
  OUTPUT "${page_code}"
  COMMAND "${CMAKE_COMMAND}" "-DOUTPUT=${page_code}" "-DFOLDER=${CMAKE_CURRENT_SOURCE_DIR}/page"
          "-DJS=${script_names}" -P "${CMAKE_CURRENT_SOURCE_DIR}/embed.cmake"
  DEPENDS embed.cmake page/timeline.html page/timeline.css ${script_files}
  COMMENT "Embedding sim/report/page"
  VERBATIM)

atomix_simulation_library(
  atomix_report
  SOURCES history.cpp history_record.cpp load.cpp record_json.cpp store.cpp text_sink.cpp timeline.cpp "${page_code}"
  DEPENDS atomix_record atomix_history absl::status)
