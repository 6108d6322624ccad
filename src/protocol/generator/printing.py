"""C++ that prints a message as JSON: the part of an Emitter (messages.py) that knows Kafka's names of fields."""


class Printing:
    def print(self, c, struct, scope):
        c.open(f"void {scope}::print(json_printer& out, std::int16_t v) const")
        c.add("static_cast<void>(v);")
        c.add("out.begin_object();")
        for f in struct.fields:
            condition = f.versions.condition(self.d.versions)
            if f.tag is not None:
                condition = (f"{condition} && " if condition else "") + f"!({self.default_test(f)})"
            c.guarded(condition, lambda f=f: self.print_field(c, f))
        c.add("out.end_object();")
        c.close()
        c.add("")

    def print_field(self, c, f):
        if not (f.is_array or f.is_struct() or f.nullable):
            c.add(f'codec_calls::print_field(out, "{f.json}", {f.name});')
            return
        c.add(f'out.key("{f.json}");')
        if f.is_array:
            def body(list_name):
                c.add("out.begin_array();")
                call = "item.print(out, v);" if f.is_struct() else "codec_calls::print_value(out, item);"
                c.add(f"for (const auto& item : {list_name}) {call}")
                c.add("out.end_array();")
            self.print_nullable(c, f, body)
        elif f.is_struct():
            self.print_nullable(c, f, lambda name: c.add(f"{name}.print(out, v);"))
        else:
            self.print_nullable(c, f, lambda name: c.add(f"codec_calls::print_value(out, {name});"))

    def print_nullable(self, c, f, body):
        if not f.nullable:
            body(f.name)
            return
        c.open(f"if ({f.name})")
        body(f"(*{f.name})")
        c.depth -= 1
        c.add("} else {")
        c.depth += 1
        c.add("out.null();")
        c.close()
