// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.spring;

import java.math.BigDecimal;
import org.springframework.boot.context.properties.bind.AbstractBindHandler;
import org.springframework.boot.context.properties.bind.BindContext;
import org.springframework.boot.context.properties.bind.BindHandler;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.source.ConfigurationProperty;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;

/**
 * Keeps the numbers in a selection's values decimal. Spring reads YAML's {@code 0.0005} as a {@code Double} and would bind the text
 * {@code 5.0E-4}, which is a double in Turtle too, and matches no decimal.
 */
final class PlainDecimals extends AbstractBindHandler {

    private static final ConfigurationPropertyName SELECTIONS = ConfigurationPropertyName.of(Selections.PROPERTY);

    PlainDecimals(BindHandler parent) {
        super(parent);
    }

    @Override
    public Object onSuccess(ConfigurationPropertyName name, Bindable<?> target, BindContext context, Object result) {
        ConfigurationProperty source = context.getConfigurationProperty();
        if (SELECTIONS.isAncestorOf(name)
                && result instanceof String
                && source != null
                && source.getValue() instanceof Double number
                && Double.isFinite(number)) {
            return super.onSuccess(
                    name, target, context, BigDecimal.valueOf(number).toPlainString());
        }
        return super.onSuccess(name, target, context, result);
    }
}
